package dev.muster.compat.zookeeper.model;

import dev.muster.access.permission.Verb;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * The quotas that clients set under {@code /zookeeper/quota}. As in ZooKeeper, they are checked
 * against this node's state, and only the nearest ancestor's quota applies.
 */
public final class ZnodeQuotas {
  private static final Logger LOG = Logger.getLogger(ZnodeQuotas.class);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String LIMITS = "zookeeper_limits";
  private static final String STATS = "zookeeper_stats";

  private final boolean isEnforced;
  private final AtomicLong lastWarningNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);

  public ZnodeQuotas(boolean isEnforced) {
    this.isEnforced = isEnforced;
  }

  public static boolean areSet(State state) {
    return !state.tree().children(ZnodePaths.QUOTA).isEmpty();
  }

  /** Returns whether adding these bytes and nodes is rejected. Soft violations are only logged. */
  public boolean rejects(State state, Path path, long bytes, int nodes) {
    Node quota = state.tree().find(ZnodePaths.QUOTA);
    Path quotaRoot = null;
    String limits = "";
    for (int depth = 0; quota != null; depth++) {
      Node limitsNode = quota.child(LIMITS);
      if (limitsNode != null && depth > 0) {
        quotaRoot = path.ancestor(depth);
        limits = limitsNode.data().utf8();
      }
      quota = depth < path.depth() ? quota.child(path.segment(depth)) : null;
    }
    if (quotaRoot == null) {
      return false;
    }
    Node used = state.tree().find(ZnodePaths.toTree(state, quotaRoot));
    long count = used == null ? 0 : used.subtreeNodes();
    long length = used == null ? 0 : used.subtreeDataBytes();
    return (nodes != 0 && rejects(quotaRoot, limits, "count", "countHardLimit", count + nodes))
        || (bytes != 0 && rejects(quotaRoot, limits, "bytes", "byteHardLimit", length + bytes));
  }

  /** A hard limit overrides the soft one. */
  private boolean rejects(Path path, String limits, String soft, String hard, long usage) {
    long hardLimit = limit(limits, hard);
    long limit = hardLimit < 0 ? limit(limits, soft) : hardLimit;
    if (limit < 0 || usage <= limit) {
      return false;
    }
    boolean rejected = isEnforced && hardLimit >= 0;
    long last = lastWarningNanos.get();
    long now = System.nanoTime();
    if (now - last >= WARNING_NANOS && lastWarningNanos.compareAndSet(last, now)) {
      LOG.warnf(
          "ZooKeeper quota exceeded on %s: %s would be %d, limit %d%s",
          path, soft, usage, limit, rejected ? "; request rejected" : "");
    }
    return rejected;
  }

  /** Reads a value from {@code count=5,bytes=-1=;countHardLimit=7}, or returns -1. */
  private static long limit(String limits, String name) {
    Matcher found = Pattern.compile("(?:^|[,;])" + name + "=(\\d{1,18})(?!\\d)").matcher(limits);
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }

  /** Fills a statistics node with the current usage. Returns other nodes unchanged. */
  public static Node withUsage(State state, ZnodeCaller caller, Path path, Node node) {
    int depth = path.depth() - ZnodePaths.QUOTA.depth() - 1;
    if (depth < 1 || !path.name().equals(STATS) || !path.isAtOrUnder(ZnodePaths.QUOTA)) {
      return node;
    }
    Path quotaRoot = Path.ROOT;
    for (int i = 0; i < depth; i++) {
      quotaRoot = quotaRoot.child(path.segment(ZnodePaths.QUOTA.depth() + i));
    }
    quotaRoot = ZnodePaths.toTree(state, quotaRoot);
    boolean isHidden =
        ZnodeVisibility.isHidden(quotaRoot) || !caller.isAllowed(Verb.READ, quotaRoot);
    Node used = isHidden ? null : state.tree().find(quotaRoot);
    long count = used == null ? 0 : used.subtreeNodes();
    long bytes = used == null ? 0 : used.subtreeDataBytes();
    return Node.assemble(
        Bytes.utf8("count=" + count + ",bytes=" + bytes),
        node.attributes(),
        node.stat(),
        node.children());
  }
}
