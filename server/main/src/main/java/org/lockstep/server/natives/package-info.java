/** Loads the server's native libraries on hosts whose temporary directory is read-only or mounted noexec. */
package org.lockstep.server.natives;
