/** Reads the formats of the state that this release no longer writes, and converts them to tables. */
package org.lockstep.store.upgrade;
