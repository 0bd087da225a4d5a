/**
 * What is shown over HTTP: ZooKeeper's admin server, figures for Prometheus, and a page for people. It has threads of its own; the
 * main event loop is asked through {@link org.lockstep.server.admin.Facts} and never waits for anything here.
 */
package org.lockstep.server.http;
