/** What a replica runs on, and how it ends when going on could lie. A server hands in threads, the simulator its own time. */
package org.lockstep.replica.loop;
