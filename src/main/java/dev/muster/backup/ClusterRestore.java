package dev.muster.backup;

import dev.muster.config.restart.Restarts;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.raft.DataDirectory;
import dev.muster.store.raft.RestoredLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates a data directory from a backup, offline.
 *
 * <p>A backup cannot know which revisions were issued after it, by its own cluster or by an earlier
 * restore. The restored cluster therefore continues at the current time in microseconds. That is
 * higher than all of them if the clock is right, because no cluster commits a million changes a
 * second, and it stays below 2^53 until the year 2255.
 */
public final class ClusterRestore {
  /**
   * A later clock is rejected. This leaves 55 years of revisions that JavaScript represents
   * exactly.
   */
  private static final Instant CLOCK_MAX = Instant.parse("2200-01-01T00:00:00Z");

  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  private ClusterRestore() {}

  /**
   * Restores a backup. Either the whole Raft directory appears or none of it.
   *
   * @param dataDirectory the node's {@code muster.data.dir}
   * @return the first revision of the restored cluster
   * @throws IOException with a message for the operator, also if the directory already has Raft
   *     data or the clock is wrong
   */
  public static long restore(Backup backup, Path dataDirectory)
      throws IOException, InterruptedException {
    // Wait for the next second, so that consecutive restores get different first revisions.
    Instant now = Instant.now();
    Instant next = now.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Thread.sleep(Duration.between(now, next).toMillis() + 1);
    return restore(backup, dataDirectory, next);
  }

  static long restore(Backup backup, Path dataDirectory, Instant now) throws IOException {
    Backup.Part part = backup.part();
    if (part != null) {
      throw new InvalidBackupException(
          "The backup only has the namespace '" + part.namespace() + "', not a whole cluster.");
    }
    long second = now.getEpochSecond();
    long revision = firstRevision(now);
    if (now.plus(CLOCK_SKEW_MAX).isBefore(backup.createdAt())
        || now.isAfter(CLOCK_MAX)
        || revision <= backup.state().revision()) {
      throw new IOException(
          ("The clock shows %s, but the backup was taken at %s, at revision %d."
                  + " Correct the clock: new revisions are derived from it.")
              .formatted(now, backup.createdAt(), backup.state().revision()));
    }
    State restored = backup.state().restoredAt(second, revision, pauses(backup.state()));
    DataDirectory.create(dataDirectory);
    RestoredLog.create(DataDirectory.raft(dataDirectory), restored);
    return revision;
  }

  /**
   * Pauses all restarts, which would otherwise take every fleet back to the backup's content, and
   * all webhooks, whose receivers may still serve the original cluster.
   */
  static Change[] pauses(State state) {
    Stream<Change> restarts =
        state.tree().children(NamespaceNodes.ALL).keySet().stream()
            .flatMap(
                namespace -> new Restarts(state, namespace).pause(Restarts.Pause.RESTORE).stream());
    return Stream.concat(restarts, Webhook.listAll(state).stream().map(Webhook::markRestored))
        .toArray(Change[]::new);
  }

  /** Returns the first revision of a cluster that is restored at this time. */
  public static long firstRevision(Instant time) {
    return TimeUnit.SECONDS.toMicros(time.getEpochSecond());
  }
}
