/** Models of slow disks, cloud volumes and distant networks. */
package org.lockstep.bench.models;
