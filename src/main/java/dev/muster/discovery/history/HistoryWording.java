package dev.muster.discovery.history;

/** Words the entries of a history, so that the command line and the dashboard say the same. */
public final class HistoryWording {
  private HistoryWording() {}

  /** Returns what happened and why, without the instances and the actor. */
  public static String summary(HistoryEntry entry) {
    String what =
        switch (entry.type()) {
          case HistoryEntry.ARRIVED ->
              entry.cause().isEmpty() ? "Registered" : "Registered, not serving yet";
          case HistoryEntry.LEFT ->
              entry.cause().equals("kept") ? "Kept in traffic" : "Stopped serving";
          case HistoryEntry.SERVING -> "Began to serve";
          case HistoryEntry.REMOVED -> "Removed";
          case HistoryEntry.DEGRADED -> "The service is degraded";
          case HistoryEntry.RESTORED -> "The service is no longer degraded";
          case HistoryEntry.DISMISSED -> "The crashed instances are no longer expected";
          case HistoryEntry.SETTINGS ->
              entry.edit() != null && entry.edit().changesWeights()
                  ? "Weights changed"
                  : "Settings changed";
          default -> entry.type();
        };
    return what + (entry.cause().isEmpty() ? "" : ": ") + reason(entry);
  }

  /** Returns why it happened, such as "in maintenance (new disk)". */
  public static String reason(HistoryEntry entry) {
    String why =
        switch (entry.cause()) {
          case "maintenance" -> "in maintenance";
          case "offline" -> "taken offline in Nacos";
          case "unhealthy" -> "marked unhealthy in Nacos";
          case "weight" -> "weight 0";
          case "silent" -> "no heartbeats";
          case "kept" -> "no heartbeats during a mass failure";
          case "expired" -> "its lease or session expired";
          case "disconnected" -> "its connection closed without a deregistration";
          case "ended" -> "its session expired or was closed while the leader changed";
          case "failed" -> "critical for too long";
          case "pod-stopped" -> "its pod stopped";
          case "replaced" -> "another process took over its ID";
          default -> entry.cause();
        };
    return why + (entry.detail().isEmpty() ? "" : " (" + entry.detail() + ")");
  }
}
