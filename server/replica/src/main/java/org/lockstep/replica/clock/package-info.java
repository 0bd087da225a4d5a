/** Gives all servers one time for znodes, whatever their own wall clocks say. */
package org.lockstep.replica.clock;
