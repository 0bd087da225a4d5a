/**
 * The policy that decides whether a voter is healthy. It has no clock, no I/O and no state of its own.
 * docs/internals/protocol.md numbers its rules. They affect only liveness: a wrong verdict costs a view change.
 */
package org.lockstep.ensemble.core.health;
