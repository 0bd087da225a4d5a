/** What a failing fleet of clients costs the other clients. */
package org.lockstep.bench.fleet;
