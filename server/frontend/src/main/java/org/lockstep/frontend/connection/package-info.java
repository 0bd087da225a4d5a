/** What the stages share: a connection, its queue of requests, and its output. */
package org.lockstep.frontend.connection;
