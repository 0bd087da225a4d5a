/** How all commands connect to servers, with or without TLS. */
package org.lockstep.cli.connect;
