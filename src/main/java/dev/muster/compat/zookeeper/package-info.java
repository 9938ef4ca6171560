/**
 * ZooKeeper's data model on the replicated tree: sessions, reads, watches, transactions and quotas.
 * Nothing here knows the wire format.
 */
@NullMarked
package dev.muster.compat.zookeeper;

import org.jspecify.annotations.NullMarked;
