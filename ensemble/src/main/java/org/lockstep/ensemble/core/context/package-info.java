/** What a process has in every phase: who the others are, who votes, leases, and the {@code Rules} that safety hangs on. */
package org.lockstep.ensemble.core.context;
