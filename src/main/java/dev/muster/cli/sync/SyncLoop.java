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
import java.util.Map;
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

  /** The last snapshot that could be read, and the cluster that its revisions belong to. */
  private Snapshot snapshot = new Snapshot(Map.of(), Map.of(), SecretMask.NONE);

  private String cluster = "";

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
    read(false);
    return apply();
  }

  /**
   * Updates the files for a program that is about to start. Unless it can use the existing files,
   * this waits through an outage, and throws any other failure.
   */
  void prepare(boolean hasFiles) throws InterruptedException {
    for (int failures = 0; ; ) {
      try {
        read(failures > 0);
        String rejection = installer.install(snapshot);
        installer.markStart();
        if (!conclude(rejection)) {
          throw new CliException("The files were rejected.", 422);
        }
        return;
      } catch (CliException | MusterException | IOException e) {
        CliException failure = CliException.of(e);
        if (hasFiles) {
          notes.accept("Starting with the existing files. " + failure.getMessage());
          return;
        } else if (e instanceof IOException || !failure.isTransient()) {
          throw failure;
        }
        pause("Waiting for the files: " + failure.getMessage(), ++failures);
      }
    }
  }

  /**
   * Follows the source for ever. A failure keeps the files. It is thrown only if it suggests a
   * mistake in the command: at the first attempt, or while there are no files to keep. Files of an
   * earlier start also outlast a cluster that is empty or refuses the credential.
   *
   * @param isPrepared whether {@link #prepare} has returned, so that no failure is thrown
   */
  void follow(boolean isPrepared) throws InterruptedException {
    boolean hasStarted = isPrepared;
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        // Without a quorum, old files are better than none. The next update replaces them.
        read(failures > 0 && !hasStarted && installer.isUnused());
        hasRead = true;
        do {
          apply();
          hasStarted = true;
          failures = 0;
        } while (!source.awaitChange(agent));
      } catch (CliException | MusterException | IOException e) {
        CliException failure = CliException.of(e);
        boolean mayBeMistake =
            !hasStarted
                && (installer.isUnused() || (failures == 0 && !failure.isLikeEmptyCluster()));
        if (mayBeMistake && (hasRead || !failure.isTransient())) {
          throw failure;
        }
        pause("Keeping the files and retrying: " + failure.getMessage(), ++failures);
      }
    }
  }

  private void pause(String note, int failures) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    notes.accept(note);
    Thread.sleep(ExponentialBackoff.pauseMillis(failures, 1_000, 16_000));
  }

  /** Replaces the snapshot. Fails if the new one cannot be written as files. */
  private void read(boolean isLocal) throws IOException, InterruptedException {
    Snapshot next = source.read(isLocal);
    SyncSource.Problem problem = next.problem();
    if (problem != null) {
      reports.reportFailure(agent.cluster(), next.revisions(), problem.reported());
      throw new CliException(problem.message(), 422);
    }
    snapshot = next;
    cluster = agent.cluster();
  }

  private boolean apply() throws IOException, InterruptedException {
    if (lock == null || !installer.needsUpdate(snapshot.files())) {
      return conclude(installer.install(snapshot));
    }
    try (Session session = agent.client().openSession(LOCK_TTL);
        Held _ = awaitTurn(session, lock)) {
      read(false); // The change may have been withdrawn meanwhile.
      return conclude(installer.install(snapshot));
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

  /** Reports and confirms an update, and returns whether it has succeeded. */
  private boolean conclude(@Nullable String failure) throws InterruptedException {
    if (failure != null) {
      reports.reportFailure(cluster, snapshot.revisions(), failure);
      return false;
    }
    reports.reportInstalled(
        cluster, snapshot.revisions(), installer.needsRestart(snapshot.files()));
    source.markApplied();
    return true;
  }
}
