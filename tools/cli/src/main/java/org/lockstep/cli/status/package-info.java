/** What {@code lockstep status} shows: which servers an ensemble has, and the state of each. */
package org.lockstep.cli.status;
