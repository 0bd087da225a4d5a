/**
 * What travels to a server that is behind, on bulk streams beside the order: the base of a view ({@code BaseTransfers}), or a
 * whole state where no log reaches back far enough ({@code StateTransfers}).
 */
package org.lockstep.replica.catchup;
