/**
 * From one view to the next. {@code Suspicion} and {@code Succession} see that one is due, an {@code Election} decides it;
 * {@code Joining} and {@code Mending} bring its base to those who lack it.
 */
package org.lockstep.ensemble.core.election;
