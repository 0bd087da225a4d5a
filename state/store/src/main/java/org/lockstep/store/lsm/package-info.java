/**
 * The state: a log-structured merge tree of tables that are written once. Begin at {@code
 * TableStore} and {@code Version}.
 */
package org.lockstep.store.lsm;
