/** The {@code lockstep} command: options, help texts, messages and exit codes. {@code bin/lockstep} starts it. */
package org.lockstep.cli;
