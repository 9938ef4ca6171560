package dev.muster.cluster.robustness;

import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.Workload;
import dev.muster.cluster.WorkloadChecker;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/**
 * Checks that no acknowledged write is lost or applied twice, watchers see every change once and in
 * order, reads are monotonic, and the history is linearizable. {@code WorkloadTest} has the
 * controls.
 */
final class ItemWorkload implements CheckedWorkload {
  private final List<URI> nodes;
  private final Workload workload;
  private long lastRevision;

  ItemWorkload(List<URI> nodes, Workload workload) {
    this.nodes = nodes;
    this.workload = workload;
  }

  @Override
  public void start() throws Exception {
    workload.start();
  }

  /** The nemesis has already waited for this workload. */
  @Override
  public void afterFault(Fault fault) {}

  @Override
  public void finish() throws InterruptedException {
    lastRevision = workload.finish();
  }

  @Override
  public List<String> violations() throws IOException {
    return new WorkloadChecker(workload).violations(nodes, lastRevision);
  }

  @Override
  public boolean breakGuarantee() {
    return false;
  }

  @Override
  public void close() {
    workload.abandon();
  }

  @Override
  public String toString() {
    return "ItemWorkload after " + workload.history().operations().size() + " operations";
  }
}
