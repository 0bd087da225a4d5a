/** The ensemble's list of servers as replicated state, and the requests that change it. */
package org.lockstep.state.membership;
