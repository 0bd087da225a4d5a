/** Decodes, checks and executes requests. Begin at {@code OrderedRequests} or {@code Reads}. */
package org.lockstep.state.requests;
