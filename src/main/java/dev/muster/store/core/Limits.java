package dev.muster.store.core;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * The limits of the tree. {@link #check} runs before a command enters the log, so the log never
 * holds a command that a node cannot handle. The state machine enforces the limits that depend on
 * the state, such as the data budget and the number of sessions.
 */
public final class Limits {
  public static final int PATH_BYTES_MAX = 4_096;
  public static final int PATH_DEPTH_MAX = 32;
  public static final int NODE_DATA_BYTES_MAX = 1 << 20;
  public static final int NODE_ATTRIBUTES_MAX = 64;
  public static final int NODE_ATTRIBUTES_BYTES_MAX = 8 << 10;

  /** Some ZooKeeper clients delete as many nodes in one transaction as fit in a request. */
  public static final int TRANSACTION_CHANGES_MAX = 32_768;

  public static final int TRANSACTION_GUARDS_MAX = 256;

  /** The transaction size for bulk work that can be split, so that other writes can interleave. */
  public static final int BATCH_CHANGES_MAX = 128;

  /**
   * Fits two nodes of maximum size (a config item and its release) with their paths and attributes.
   */
  public static final int TRANSACTION_BYTES_MAX = (2 << 20) + (64 << 10);

  public static final long SESSION_TTL_MILLIS_MIN = 2_000;
  public static final long SESSION_TTL_MILLIS_MAX = 24L * 60 * 60 * 1_000;
  public static final int SESSION_OWNER_BYTES_MAX = 256;
  public static final int SESSION_SECRET_BYTES_MAX = 64;
  public static final int SESSION_EPHEMERALS_MAX = 10_000;
  public static final int SESSIONS_MAX = 1_200_000;
  public static final int SESSIONS_PER_CLOSE_MAX = 256;

  public static final long NODE_TTL_MILLIS_MIN = 1;

  /** ZooKeeper's longest TTL, rounded up to whole days. */
  public static final long NODE_TTL_MILLIS_MAX = 12_726L * 24 * 60 * 60 * 1_000;

  /** Larger subtrees must be deleted in parts, so that no single revision stalls the cluster. */
  public static final int SUBTREE_DELETE_NODES_MAX = 10_000;

  /** A {@link Change.Drop} creates an event for each node only up to this many per transaction. */
  public static final int DROP_EVENTS_MAX = 100_000;

  /** The approximate memory of a node's stat and map entries, which counts toward its size. */
  public static final int NODE_OVERHEAD_BYTES = 256;

  public static final long DATA_BUDGET_BYTES_DEFAULT = 1L << 30;
  public static final long DATA_BUDGET_BYTES_MIN = 1L << 20;
  public static final long DATA_BUDGET_BYTES_MAX = 1L << 40;

  /** The entries that one proposer may have in flight, and whose replies the state retains. */
  public static final int ENTRIES_IN_FLIGHT_MAX = 2;

  /** The proposers that the state tracks. A cluster has up to seven members. */
  public static final int PROPOSERS_MAX = 64;

  public static final int ENTRY_COMMANDS_MAX = 2_048;
  public static final int ENTRY_BYTES_MAX = 1 << 20;

  private Limits() {}

  /**
   * Checks a command against the limits.
   *
   * @throws LimitExceededException with the limit's name, its bounds and the value
   */
  public static void check(Command command) {
    if (command instanceof Command.Transact transact) {
      check(transact);
    } else if (command instanceof Command.UseReserve reserved) {
      check(reserved.transaction());
    } else if (command instanceof Command.OpenSession open) {
      checkTimeToLive(open.ttlMillis());
      requireAtMost("session.owner", utf8Length(open.owner()), SESSION_OWNER_BYTES_MAX, "bytes");
      requireAtMost("session.secret", open.secret().length(), SESSION_SECRET_BYTES_MAX, "bytes");
      requireBetween("session.id", open.id(), 1, Long.MAX_VALUE, "");
    } else if (command instanceof Command.CloseSessions close) {
      requireAtMost("transaction.guards", close.guards().size(), TRANSACTION_GUARDS_MAX, "guards");
      requireAtMost("sessions.closed", close.ids().size(), SESSIONS_PER_CLOSE_MAX, "sessions");
    } else if (command instanceof Command.SetTimeToLive set) {
      checkTimeToLive(set.ttlMillis());
    } else if (command instanceof Command.SetDataBudget budget) {
      checkDataBudget(budget.bytes());
    }
  }

  private static void checkTimeToLive(long millis) {
    requireBetween("session.ttl", millis, SESSION_TTL_MILLIS_MIN, SESSION_TTL_MILLIS_MAX, "ms");
  }

  private static void checkDataBudget(long bytes) {
    requireBetween("data.budget", bytes, DATA_BUDGET_BYTES_MIN, DATA_BUDGET_BYTES_MAX, "bytes");
  }

  private static void check(Command.Transact transact) {
    requireAtMost("transaction.guards", transact.guards().size(), TRANSACTION_GUARDS_MAX, "guards");
    requireAtMost(
        "transaction.changes", transact.changes().size(), TRANSACTION_CHANGES_MAX, "changes");
    long bytes = 0;
    for (Guard guard : transact.guards()) {
      bytes += bytes(guard);
    }
    for (Change change : transact.changes()) {
      bytes += change instanceof Change.Require ? 0 : change.path().utf8Length();
      Bytes data = change.data();
      if (data != null) {
        requireAtMost("node.data", data.length(), NODE_DATA_BYTES_MAX, "bytes");
        bytes += data.length();
      }
      Map<String, String> attributes = change.attributes();
      if (attributes != null) {
        bytes += checkAttributes(attributes);
      }
      if (change instanceof Change.SetAcl setAcl) {
        bytes += checkAttributes(TreePMap.singleton(Acl.ATTRIBUTE, setAcl.acl().toString()));
      } else if (change instanceof Change.Require require) {
        bytes += bytes(require.guard());
      } else if (change instanceof Change.Move move) {
        bytes += move.source().utf8Length();
      } else if (change instanceof Change.Merge merge) {
        bytes +=
            merge.base().path().utf8Length() + utf8Length(String.join("", merge.base().replaced()));
      }
      if (change.lifetime() instanceof NodeLifetime.Ttl ttl) {
        requireBetween("node.ttl", ttl.ttlMillis(), NODE_TTL_MILLIS_MIN, NODE_TTL_MILLIS_MAX, "ms");
      }
      if (change instanceof Change.SetDataBudget budget) {
        checkDataBudget(budget.bytes());
      }
    }
    requireAtMost("transaction.bytes", bytes, TRANSACTION_BYTES_MAX, "bytes");
  }

  /** Returns a guard's approximate size in the log. */
  private static long bytes(Guard guard) {
    Path path = guard.path();
    long bytes = path == null ? 0 : path.utf8Length();
    if (guard instanceof Guard.SubtreeBytesBelow sizeGuard) {
      for (Path each : sizeGuard.paths()) {
        bytes += each.utf8Length();
      }
    } else if (guard instanceof Guard.Permitted permitted) {
      for (Acl.Principal principal : permitted.principals()) {
        bytes += utf8Length(principal.scheme()) + utf8Length(principal.id());
      }
    }
    return bytes;
  }

  private static long checkAttributes(Map<String, String> attributes) {
    requireAtMost("node.attributes", attributes.size(), NODE_ATTRIBUTES_MAX, "attributes");
    long bytes = 0;
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      bytes += utf8Length(attribute.getKey()) + utf8Length(attribute.getValue());
    }
    requireAtMost("node.attributes.bytes", bytes, NODE_ATTRIBUTES_BYTES_MAX, "bytes");
    return bytes;
  }

  public static void requireAtMost(String limit, long value, long max, String unit) {
    if (value > max) {
      throw new LimitExceededException(limit, value, 0, max, unit);
    }
  }

  public static void requireBetween(String limit, long value, long min, long max, String unit) {
    if (value < min || value > max) {
      throw new LimitExceededException(limit, value, min, max, unit);
    }
  }

  static int utf8Length(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return text.getBytes(StandardCharsets.UTF_8).length;
      }
    }
    return text.length();
  }
}
