/** A process that is in no view: it follows the order, forwards writes, and asks to join. Begin at {@code Outside}. */
package org.lockstep.ensemble.core.following;
