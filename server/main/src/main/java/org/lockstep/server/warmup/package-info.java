/** Runs scratch servers, so that a new JVM loads and compiles its code before clients wait for it. */
package org.lockstep.server.warmup;
