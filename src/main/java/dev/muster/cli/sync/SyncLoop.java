package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.lock.LockLease;
import dev.muster.cli.sync.SyncSource.Snapshot;
import dev.muster.concurrent.ExponentialBackoff;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a source, installs its files, reports the result, and waits for the next change. */
final class SyncLoop {
  private static final Duration LOCK_TTL = Duration.ofSeconds(15);

  private final ApiClient api;
  private final ConnectionOptions connection;
  private final SyncSource source;
  private final FileInstaller installer;
  private final DeliveryReports reports;
  private final @Nullable String lock;
  private final Consumer<String> notes;
  private boolean started;

  /** Whether the namespace has been deleted since the last snapshot that had items. */
  private boolean lacksNamespace;

  private String cluster = "";

  /**
   * Creates a loop.
   *
   * @param lock the lock to hold while the files change, if any
   */
  SyncLoop(
      ApiClient api,
      ConnectionOptions connection,
      SyncSource source,
      FileInstaller installer,
      DeliveryReports reports,
      @Nullable String lock,
      Consumer<String> notes) {
    this.api = api;
    this.connection = connection;
    this.source = source;
    this.installer = installer;
    this.reports = reports;
    this.lock = lock;
    this.notes = notes;
  }

  /**
   * Follows the source for ever, or updates the files once and returns whether the program has
   * accepted them. Only a failure before the first update is thrown. Later ones keep the files.
   */
  boolean run(boolean once) throws InterruptedException {
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        // Without a quorum, old files are better than none. The next update replaces them.
        Snapshot snapshot = source.read(failures > 0 && !started && installer.isUnused());
        hasRead = true;
        accept(snapshot);
        boolean isApplied;
        do {
          try (LockLease turn = lockFor(snapshot)) {
            for (boolean isHeld = false; turn != null && !isHeld; ) {
              isHeld = turn.acquire(LOCK_TTL.toSeconds());
              // The change may have been withdrawn meanwhile, and a silent process counts as ended.
              snapshot = source.read(false);
              accept(snapshot);
            }
            isApplied = apply(snapshot);
          }
          if (once) {
            return isApplied;
          }
          started = true;
          failures = 0;
        } while (!source.awaitChange() && cluster.equals(api.cluster()));
      } catch (CliException | IOException e) {
        CliException failure = CliException.of(e);
        // At the start, only an unavailable server is worth waiting for.
        if (once || (!started && (hasRead || !failure.isTransient()))) {
          throw failure;
        }
        lacksNamespace |= failure.lacksNamespace();
        notes.accept("Keeping the files and retrying: " + failure.getMessage());
        Thread.sleep(ExponentialBackoff.pauseMillis(++failures, 1_000, 16_000));
      }
    }
  }

  /** Follows a snapshot's cluster. Fails if the snapshot must not replace the files. */
  private void accept(Snapshot snapshot) {
    boolean isNewCluster = !cluster.equals(api.cluster());
    if (!started || isNewCluster || lacksNamespace) {
      // A cluster or a namespace that is still being set up must not empty the directory.
      source.requireItems(snapshot);
      lacksNamespace = false;
    }
    if (isNewCluster) {
      cluster = api.cluster();
      reports.reset();
    }
    String problem = snapshot.problem();
    if (problem != null) {
      // The reason may name the keys of a secret item, so it is not part of the report.
      reports.report(
          snapshot.revisions(), "The configuration cannot be written to the file.", false);
      throw new CliException(problem, 422);
    }
  }

  private boolean apply(Snapshot snapshot) throws IOException, InterruptedException {
    String failure = installer.install(snapshot);
    reports.report(snapshot.revisions(), failure, installer.needsRestart(snapshot.files()));
    if (failure == null) {
      source.markApplied();
    }
    return failure == null;
  }

  /** Returns a session for the lock, or null if no lock is needed for this snapshot. */
  private @Nullable LockLease lockFor(Snapshot snapshot) throws IOException {
    return lock != null && installer.needsUpdate(snapshot.files())
        ? new LockLease(connection, lock, LOCK_TTL)
        : null;
  }
}
