/** Compares the servers' states on a timer, and decides which server must replace its own. */
package org.lockstep.replica.digest;
