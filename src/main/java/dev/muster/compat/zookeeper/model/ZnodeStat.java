package dev.muster.compat.zookeeper.model;

import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;

/** A znode's metadata. */
public record ZnodeStat(Stat stat, int dataLength, int children) {
  public static ZnodeStat of(Node node) {
    return new ZnodeStat(node.stat(), node.data().length(), node.children().size());
  }
}
