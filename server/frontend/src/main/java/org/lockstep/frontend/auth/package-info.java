/** Authentication: the built-in schemes, SASL, and users' own providers. */
package org.lockstep.frontend.auth;
