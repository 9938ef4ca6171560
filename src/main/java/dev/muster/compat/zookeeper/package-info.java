/**
 * ZooKeeper's data model on the replicated tree. This package has the adapter's entry point,
 * sessions and the list of members.
 */
@NullMarked
package dev.muster.compat.zookeeper;

import org.jspecify.annotations.NullMarked;
