/** Limits on connections and requests. */
package org.lockstep.frontend.admission;
