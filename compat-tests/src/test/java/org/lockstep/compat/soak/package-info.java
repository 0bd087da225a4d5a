/** The soak test: an hour of faults on three servers, after which nothing is lost and nothing has leaked. */
package org.lockstep.compat.soak;
