/** Converts a ZooKeeper data directory into a backup, and compares two live servers. */
@NullMarked
package dev.muster.migration.zookeeper;

import org.jspecify.annotations.NullMarked;
