/** The parts of {@code zkServer.sh} that need the configuration: {@code status}, and the wait in {@code start}. */
package org.lockstep.cli.local;
