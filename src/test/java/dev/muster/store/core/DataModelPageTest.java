package dev.muster.store.core;

import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks the table of tree limits in {@code docs/reference/limits.md} against the constants in the
 * code.
 */
class DataModelPageTest {

  private static List<String> rows() {
    return List.of(
        row("Path length", bytes(Limits.PATH_BYTES_MAX) + " in UTF-8"),
        row("Path depth", number(Limits.PATH_DEPTH_MAX) + " segments"),
        row("Node data", bytes(Limits.NODE_DATA_BYTES_MAX)),
        row(
            "Attributes per node",
            number(Limits.NODE_ATTRIBUTES_MAX) + ", " + bytes(Limits.NODE_ATTRIBUTES_BYTES_MAX)),
        row("Node TTL", range(Limits.NODE_TTL_MILLIS_MIN, Limits.NODE_TTL_MILLIS_MAX)),
        row(
            "Transaction size",
            number(Limits.TRANSACTION_GUARDS_MAX)
                + " guards, "
                + number(Limits.TRANSACTION_CHANGES_MAX)
                + " changes, "
                + bytes(Limits.TRANSACTION_BYTES_MAX)),
        row("Nodes deleted recursively per transaction", number(Limits.SUBTREE_DELETE_NODES_MAX)),
        row("Session TTL", range(Limits.SESSION_TTL_MILLIS_MIN, Limits.SESSION_TTL_MILLIS_MAX)),
        row("Session owner", bytes(Limits.SESSION_OWNER_BYTES_MAX)),
        row("Ephemeral nodes per session", number(Limits.SESSION_EPHEMERALS_MAX)),
        row("Sessions", number(Limits.SESSIONS_MAX)),
        row(
            "Cluster data budget",
            bytes(Limits.DATA_BUDGET_BYTES_DEFAULT)
                + "; can be set from "
                + bytes(Limits.DATA_BUDGET_BYTES_MIN)
                + " to "
                + bytes(Limits.DATA_BUDGET_BYTES_MAX)),
        row("Budget overhead per node", bytes(Limits.NODE_OVERHEAD_BYTES)));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Tree", rows());
  }

  private static String bytes(long value) {
    if (value >= 1L << 40 && value % (1L << 40) == 0) {
      return number(value >> 40) + " TiB";
    } else if (value >= 1 << 30 && value % (1 << 30) == 0) {
      return number(value >> 30) + " GiB";
    } else if (value >= 1 << 20 && value % (1 << 20) == 0) {
      return number(value >> 20) + " MiB";
    } else if (value > 1 << 10 && value % (1 << 10) == 0) {
      return number(value >> 10) + " KiB";
    }
    return number(value) + " bytes";
  }

  private static String range(long fromMillis, long toMillis) {
    long hours = toMillis / 3_600_000;
    String to = hours > 48 ? number(hours / 24) + " days" : number(hours) + " h";
    String from = fromMillis < 1_000 ? fromMillis + " ms" : number(fromMillis / 1_000) + " s";
    return from + " to " + to;
  }
}
