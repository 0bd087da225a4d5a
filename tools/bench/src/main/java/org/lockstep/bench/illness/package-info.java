/** What one sick server of three costs the clients of the other two. */
package org.lockstep.bench.illness;
