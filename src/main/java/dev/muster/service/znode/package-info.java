/**
 * ZooKeeper's data model on the replicated tree: sessions, reads, watches, transactions and quotas.
 * Nothing here knows the wire format.
 */
@NullMarked
package dev.muster.service.znode;

import org.jspecify.annotations.NullMarked;
