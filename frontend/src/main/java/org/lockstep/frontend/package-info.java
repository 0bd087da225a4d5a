/**
 * The request pipeline. {@link org.lockstep.frontend.Frontend} is the entry point, and {@code Pipeline} lists the stages.
 * Everything runs on the main event loop unless it says otherwise.
 */
package org.lockstep.frontend;
