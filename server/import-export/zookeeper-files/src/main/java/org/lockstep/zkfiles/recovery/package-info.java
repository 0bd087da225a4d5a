/** Rebuilds the latest state from one stopped server's files, and makes a new ensemble of it. */
package org.lockstep.zkfiles.recovery;
