/** What both formats of the state share: their interface, the keys and records of znodes, and the chunks of a copy. */
package org.lockstep.store.common;
