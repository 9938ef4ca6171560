/**
 * ZooKeeper's wire protocol, as of 3.9, over Muster's tree: programs that know ZooKeeper work on
 * Muster unchanged. A {@link dev.muster.protocol.zookeeper.ZooKeeperServer} takes connections; a
 * {@code Connection} answers its client's requests in their order, by {@code Reads} from the {@code
 * View} of this node and by a {@code Transaction} for what changes the tree.
 */
@NullMarked
package dev.muster.protocol.zookeeper;

import org.jspecify.annotations.NullMarked;
