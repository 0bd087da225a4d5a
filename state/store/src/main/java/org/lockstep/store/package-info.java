/**
 * The checkpointed znodes and sessions on disk. {@code StateStore} keeps them in the tables of {@code lsm}, and
 * {@code upgrade} converts older formats.
 */
package org.lockstep.store;
