/**
 * Authentication providers that users have written for ZooKeeper ({@code authProvider.N}).
 *
 * <p>They are compiled against ZooKeeper's server, whose classes must not be among this server's own. So {@link
 * org.lockstep.auth.ProviderLoader} gives them a class loader of theirs, with the user's jars. What is shared is small: this
 * package, the records of {@code org.lockstep.wire}, and SLF4J. The classes of {@code org.lockstep.auth.zookeeper} stand between
 * the two: their bytes come with the server, but only that loader makes classes of them, as only there they find ZooKeeper.
 */
package org.lockstep.auth;
