/** Fetches and formats the output of {@code lockstep history}. */
package org.lockstep.cli.history;
