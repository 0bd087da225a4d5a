/** Takes connections out of the front end for the server's next process, and puts them in again there. */
package org.lockstep.frontend.handover;
