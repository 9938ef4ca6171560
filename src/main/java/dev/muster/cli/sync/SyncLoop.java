package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import dev.muster.cli.sync.SyncSource.Snapshot;
import dev.muster.client.Held;
import dev.muster.client.MusterException;
import dev.muster.client.Session;
import dev.muster.client.internal.agent.Agent;
import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.concurrent.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a source, installs its files, reports the result, and waits for the next change. */
final class SyncLoop {
  private static final Duration LOCK_TTL = Duration.ofSeconds(15);

  private final Agent agent;
  private final SyncSource source;
  private final FileInstaller installer;
  private final DeliveryReports reports;
  private final @Nullable String lock;
  private final Consumer<String> notes;

  /**
   * Creates a loop.
   *
   * @param lock the lock to hold while the files change, if any
   */
  SyncLoop(
      Agent agent,
      SyncSource source,
      FileInstaller installer,
      DeliveryReports reports,
      @Nullable String lock,
      Consumer<String> notes) {
    this.agent = agent;
    this.source = source;
    this.installer = installer;
    this.reports = reports;
    this.lock = lock;
    this.notes = notes;
  }

  /** Updates the files once, and returns whether the program has accepted them. */
  boolean update() throws IOException, InterruptedException {
    return apply(read(false));
  }

  /**
   * Follows the source for ever. A failure keeps the files. It is thrown only if it suggests a
   * mistake in the command: at the first attempt, or while there are no files to keep.
   */
  void follow() throws InterruptedException {
    boolean hasStarted = false;
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        // Without a quorum, old files are better than none. The next update replaces them.
        Snapshot snapshot = read(failures > 0 && !hasStarted && installer.isUnused());
        hasRead = true;
        do {
          apply(snapshot);
          hasStarted = true;
          failures = 0;
        } while (!source.awaitChange(agent));
      } catch (CliException | MusterException | IOException e) {
        CliException failure = CliException.of(e);
        boolean mayBeMistake = !hasStarted && (failures == 0 || installer.isUnused());
        if (mayBeMistake && (hasRead || !failure.isTransient())) {
          throw failure;
        }
        pauseAfter(failure, ++failures);
      }
    }
  }

  private void pauseAfter(CliException failure, int failures) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    notes.accept("Keeping the files and retrying: " + failure.getMessage());
    Thread.sleep(ExponentialBackoff.pauseMillis(failures, 1_000, 16_000));
  }

  /** Fails if the snapshot cannot be written as files. */
  private Snapshot read(boolean isLocal) throws IOException, InterruptedException {
    Snapshot snapshot = source.read(isLocal);
    String problem = snapshot.problem();
    if (problem != null) {
      // The reason may name the keys of a secret item, so it is not part of the report.
      reports.reportFailure(snapshot.revisions(), "The configuration cannot be written to the file.");
      throw new CliException(problem, 422);
    }
    return snapshot;
  }

  private boolean apply(Snapshot snapshot) throws IOException, InterruptedException {
    if (lock == null || !installer.needsUpdate(snapshot.files())) {
      return install(snapshot);
    }
    try (Session session = agent.client().openSession(LOCK_TTL);
        Held _ = awaitTurn(session, lock)) {
      return install(read(false)); // The change may have been withdrawn meanwhile.
    }
  }

  /** Keeps reading while it waits, because a silent process counts as ended. */
  private Held awaitTurn(Session session, String name) throws IOException, InterruptedException {
    CompletableFuture<Held> turn =
        CompletableFuture.supplyAsync(
            () -> session.lock(name).acquire(Duration.ofDays(365)).orElseThrow(),
            Threads.perTask("muster-lock"));
    while (true) {
      try {
        return turn.get(LOCK_TTL.toSeconds(), TimeUnit.SECONDS);
      } catch (TimeoutException stillWaiting) {
        read(false);
      } catch (ExecutionException e) {
        throw CliException.of(Objects.requireNonNullElse(e.getCause(), e));
      }
    }
  }

  private boolean install(Snapshot snapshot) throws IOException, InterruptedException {
    String failure = installer.install(snapshot);
    if (failure != null) {
      reports.reportFailure(snapshot.revisions(), failure);
      return false;
    }
    reports.reportInstalled(snapshot.revisions(), installer.needsRestart(snapshot.files()));
    source.markApplied();
    return true;
  }
}
