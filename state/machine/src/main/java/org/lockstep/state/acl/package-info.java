/** Identities, authentication schemes and the evaluation of ACLs. Begin at {@code AccessControl}. */
package org.lockstep.state.acl;
