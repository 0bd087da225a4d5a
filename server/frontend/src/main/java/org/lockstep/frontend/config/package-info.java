/** The front end's options. The server fills them in from zoo.cfg. */
package org.lockstep.frontend.config;
