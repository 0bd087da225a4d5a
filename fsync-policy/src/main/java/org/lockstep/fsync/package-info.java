/** When writes are fsynced: durable, no-sync, write-barrier. Pure; docs/reference/fsync-policy.md says what each can lose. */
package org.lockstep.fsync;
