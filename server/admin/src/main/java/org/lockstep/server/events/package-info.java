/** The ensemble's recent events: what one server reports, and how the reports of all are merged. */
package org.lockstep.server.events;
