/** What {@code lockstep top} shows: live metrics of an ensemble, from one admin server. */
package org.lockstep.cli.top;
