/**
 * The view-synchronous Paxos core. Sans-I/O: inputs in, effects out as data; no thread, clock, socket, file or random source
 * that was not handed in.
 *
 * <p>{@link org.lockstep.ensemble.core.member.EnsembleMember} takes all inputs, and {@link org.lockstep.ensemble.core.Role} lists the
 * roles that a process passes through.
 *
 * <p>This package has the words that core and drivers share: messages, effects, records, and the interfaces to log and transport.
 * Drivers use these and {@code member}. Each package below knows only those that follow it here:
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><td>{@code member}</td><td>all inputs, a handler for each role, and changes of role</td></tr>
 * <tr><td>{@code following}</td><td>who is outside</td></tr>
 * <tr><td>{@code election}</td><td>voting on the next view, and joining it</td></tr>
 * <tr><td>{@code steady}</td><td>life in a view</td></tr>
 * <tr><td>{@code context}</td><td>peers, voters and leases</td></tr>
 * <tr><td>{@code health}</td><td>the rules that judge a voter</td></tr>
 * </table>
 *
 * <p>Twelve moments, from the first view to a broken link, are written down as text in this module's test resources, under {@code
 * transcripts}: the place to begin reading.
 */
package org.lockstep.ensemble.core;
