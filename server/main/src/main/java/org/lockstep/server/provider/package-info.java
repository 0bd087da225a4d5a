/** Authentication providers of a user's own, as {@code authProvider.N} names them, and the threads that run them. */
package org.lockstep.server.provider;
