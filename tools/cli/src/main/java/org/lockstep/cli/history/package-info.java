/** The output of {@code lockstep events}, {@code sessions} and {@code history}. */
package org.lockstep.cli.history;
