/** What a process has in every phase: who the others are, who votes, and leases. */
package org.lockstep.ensemble.core.context;
