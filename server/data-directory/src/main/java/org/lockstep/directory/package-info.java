/**
 * LMDB behind the server. Here a data directory is made, opened and mended; in it lie the log ({@code order}) and the state
 * (the module {@code store}), which do not know each other and share {@code data-files}.
 *
 * <p>Native faults would kill the JVM, so each environment is reached through one owner class, opened once per process, and
 * closed by its owner after its threads have stopped.
 */
package org.lockstep.directory;
