package dev.muster.protocol.zookeeper;

import dev.muster.access.Verb;
import dev.muster.core.Bytes;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * How much may be at and under a path, as clients say under {@code /zookeeper/quota}. Judged by
 * what this node has applied, as ZooKeeper does it; of several limits the nearest one holds.
 */
final class Quotas {
  private static final Logger LOG = Logger.getLogger(Quotas.class);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String LIMITS = "zookeeper_limits";
  private static final String USE = "zookeeper_stats";

  private final boolean isEnforced;
  private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);

  /**
   * @param isEnforced whether what would pass a hard limit is refused
   */
  Quotas(boolean isEnforced) {
    this.isEnforced = isEnforced;
  }

  /** Whether there are any. */
  static boolean areSet(State state) {
    Node quota = state.tree().find(Names.QUOTA);
    return quota != null && !quota.children().isEmpty();
  }

  /**
   * Whether a change is to be refused. One that passes a soft limit is only told in the log.
   *
   * @param bytes that it makes data longer by; negative for shorter
   * @param nodes that it creates
   */
  boolean refuses(State state, Path path, long bytes, int nodes) {
    Node quota = state.tree().find(Names.QUOTA);
    Path limited = null;
    String limits = "";
    for (int depth = 0; quota != null; depth++) {
      Node here = quota.child(LIMITS);
      if (here != null && depth > 0) {
        limited = path.ancestor(depth);
        limits = here.data().utf8();
      }
      quota = depth < path.depth() ? quota.child(path.segment(depth)) : null;
    }
    if (limited == null) {
      return false;
    }
    Node used = state.tree().find(ClientPaths.toTree(state, limited));
    long count = used == null ? 0 : used.subtreeNodes();
    long length = used == null ? 0 : used.subtreeDataBytes();
    return (nodes != 0 && refuses(limited, limits, "count", "countHardLimit", count + nodes))
        || (bytes != 0 && refuses(limited, limits, "bytes", "byteHardLimit", length + bytes));
  }

  /** A hard limit takes the place of a soft one. */
  private boolean refuses(Path path, String limits, String soft, String hard, long wanted) {
    long hardLimit = limit(limits, hard);
    long limit = hardLimit < 0 ? limit(limits, soft) : hardLimit;
    if (limit < 0 || wanted <= limit) {
      return false;
    }
    boolean isRefused = isEnforced && hardLimit >= 0;
    long last = warnedNanos.get();
    long now = System.nanoTime();
    if (now - last >= WARNING_NANOS && warnedNanos.compareAndSet(last, now)) {
      LOG.warnf(
          "ZooKeeper quota exceeded on %s: %s would be %d, limit %d%s",
          path, soft, wanted, limit, isRefused ? "; request rejected" : "");
    }
    return isRefused;
  }

  /** The number behind a name in {@code count=5,bytes=-1=;countHardLimit=7}; -1 for none. */
  private static long limit(String limits, String name) {
    Matcher found = Pattern.compile("(?:^|[,;])" + name + "=(\\d{1,18})(?!\\d)").matcher(limits);
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }

  /** What clients read of a node: of one that tells how much is used, just that. */
  static Node shown(State state, Visitor visitor, Path path, Node node) {
    int depth = path.depth() - Names.QUOTA.depth() - 1;
    if (depth < 1 || !path.name().equals(USE) || !path.isAtOrUnder(Names.QUOTA)) {
      return node;
    }
    Path limited = Path.ROOT;
    for (int i = 0; i < depth; i++) {
      limited = limited.child(path.segment(Names.QUOTA.depth() + i));
    }
    limited = ClientPaths.toTree(state, limited);
    boolean isHidden = Shown.isHidden(limited) || !visitor.may(Verb.READ, limited);
    Node used = isHidden ? null : state.tree().find(limited);
    long count = used == null ? 0 : used.subtreeNodes();
    long bytes = used == null ? 0 : used.subtreeDataBytes();
    return Node.assemble(
        Bytes.utf8("count=" + count + ",bytes=" + bytes),
        node.attributes(),
        node.stat(),
        node.children());
  }
}
