package dev.muster.cluster.robustness;

import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.Pace;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the tokens of locks, elections and semaphores are unique, fenced writes apply only
 * while their token is valid, queues are fair, and crashed holders are evicted. {@link
 * ContentionCheckerTest} and {@link BrokenServerIT} have the controls.
 *
 * <p>The checker needs every event, and nodes keep events only in memory. So a fault that restarts
 * all nodes ends one {@link Contention}, and another one starts afterwards.
 */
final class LockWorkload implements CheckedWorkload {
  private static final int GRANTS_AFTER_FAULT = 10;

  private final List<Contention> contentions = new ArrayList<>();
  private final List<URI> nodes;
  private final Pace pace;
  private final Path logs;
  private long faultStartNanos;

  LockWorkload(List<URI> nodes, Pace pace, Path logs) {
    this.nodes = nodes;
    this.pace = pace;
    this.logs = logs;
  }

  @Override
  public void start() throws IOException {
    contentions.add(new Contention(nodes, "contention-" + contentions.size(), pace));
    contentions.getLast().start();
    contentions.getLast().awaitGrants(GRANTS_AFTER_FAULT);
  }

  @Override
  public void beforeFault(Fault fault) throws Exception {
    faultStartNanos = System.nanoTime();
    if (fault.restartsAllNodes()) {
      finish();
    }
  }

  @Override
  public void afterFault(Fault fault) throws IOException {
    if (fault.restartsAllNodes()) {
      start();
    } else {
      contentions.getLast().recordOutageSince(faultStartNanos);
      contentions.getLast().awaitGrants(GRANTS_AFTER_FAULT);
    }
  }

  @Override
  public void finish() throws Exception {
    Contention contention = contentions.getLast();
    contention.finish();
    contention.history.writeTo(logs.resolve(contention.namespace + ".txt"));
  }

  @Override
  public List<String> violations() {
    return contentions.stream().flatMap(contention -> contention.violations().stream()).toList();
  }

  @Override
  public boolean breakGuarantee() {
    return false;
  }

  @Override
  public void close() {
    contentions.forEach(Contention::close);
  }

  @Override
  public String toString() {
    int grants = contentions.stream().mapToInt(contention -> contention.acquisitions.size()).sum();
    return "LockWorkload after " + grants + " grants";
  }
}
