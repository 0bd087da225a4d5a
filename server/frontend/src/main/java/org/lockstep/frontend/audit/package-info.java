/** The audit log: who has changed what, in the form of ZooKeeper's. */
package org.lockstep.frontend.audit;
