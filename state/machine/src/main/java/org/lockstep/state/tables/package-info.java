/** What a checkpoint stores besides znodes: counters, sessions, indexes, options and the content digest. */
package org.lockstep.state.tables;
