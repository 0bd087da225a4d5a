/** One process through all its phases. {@code EnsembleMember} is what a server or a simulator drives. */
package org.lockstep.ensemble.core.member;
