/**
 * The request pipeline. {@link org.lockstep.frontend.Frontend} assembles it. A request passes {@code Connections} and
 * {@code RequestHandler}, and then the stages that {@code Pipeline} lists.
 * Everything runs on the main event loop unless it says otherwise.
 */
package org.lockstep.frontend;
