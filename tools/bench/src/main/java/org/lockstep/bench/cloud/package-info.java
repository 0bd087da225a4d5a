/** A large tree that keeps changing, on modelled cloud volumes and on the local disk. */
package org.lockstep.bench.cloud;
