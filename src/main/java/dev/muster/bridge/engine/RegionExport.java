package dev.muster.bridge.engine;

import dev.muster.bridge.engine.RemoteRegistry.Problem;
import java.util.List;

/**
 * The changes that a bridge sends to another region. An empty export only renews the lease.
 *
 * @param retainSeconds how long the region keeps the copies after the lease has expired
 * @param put the originals to copy, each under its own id and with the mark of its copy
 */
public record RegionExport(
    String bridgeId, int retainSeconds, List<RegionInstance> put, List<RemovedCopy> remove) {
  public static final int COPIES_MAX = 2_000;

  public record RemovedCopy(String service, String id) {}

  /**
   * The result of an export.
   *
   * @param version the revision that last changed the namespace's services, including the export
   * @param copies how many of the originals have an up-to-date copy now
   */
  public record Exported(long version, int copies, List<Problem> problems) {}
}
