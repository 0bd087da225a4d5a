/**
 * Connects the parts of a server. {@link org.lockstep.server.LockstepServer} starts one, and {@link
 * org.lockstep.server.Main} runs it as a process. The packages below use only {@link org.lockstep.server.ExitCode} and
 * {@link org.lockstep.server.StartException} from this one.
 */
package org.lockstep.server;
