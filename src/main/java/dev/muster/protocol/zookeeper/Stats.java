package dev.muster.protocol.zookeeper;

import dev.muster.core.Life;
import dev.muster.core.Node;
import org.apache.zookeeper.data.Stat;

/** What is known of a node beside its content, as ZooKeeper counts it. */
final class Stats {
  private Stats() {}

  static Stat of(Node node) {
    return of(node.stat(), node.data().length(), node.children().size());
  }

  /**
   * @param children how many direct ones there are
   */
  static Stat of(dev.muster.core.Stat stat, int dataLength, int children) {
    return new Stat(
        stat.createdRevision(),
        stat.modifiedRevision(),
        stat.createdMillis(),
        stat.modifiedMillis(),
        stat.version(),
        2 * stat.childrenCreated() - children, // creations and deletions
        stat.attributesVersion(),
        stat.life() instanceof Life.Ephemeral ephemeral ? ephemeral.session() : 0,
        dataLength,
        children,
        stat.childrenRevision());
  }
}
