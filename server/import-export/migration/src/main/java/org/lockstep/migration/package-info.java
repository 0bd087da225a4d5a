/** Live migration: follows a running Apache ZooKeeper ensemble as an observer, and takes over its clients. */
package org.lockstep.migration;
