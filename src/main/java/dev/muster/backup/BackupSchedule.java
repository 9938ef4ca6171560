package dev.muster.backup;

import dev.muster.store.core.State;
import dev.muster.store.raft.DataDirectory;
import dev.muster.store.replicated.ClusterIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Saves a backup at a fixed interval and deletes the oldest ones. The file names are its only
 * state, so restarts neither delay nor repeat a backup. Nodes can share a directory: each manages
 * only the files with its own name.
 *
 * <p>A file's name ends with the start of its cluster's identity. The last backup of every other
 * identity is kept, so that a cluster that has started empty or from an old backup never deletes
 * the only copy of its predecessor's data. While a cluster has such a {@link #predecessor} and was
 * not restored, its own files end in {@code .unconfirmed}, so that no script takes one of them for
 * the newest backup.
 */
public final class BackupSchedule {
  private static final Logger LOG = Logger.getLogger(BackupSchedule.class);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);
  private static final int IDENTITY_CHARS = 8;
  private static final String NO_IDENTITY = "0".repeat(IDENTITY_CHARS);

  /** A backup in the directory. The identity is empty if the file's name has none. */
  private record Saved(Path file, String identity) {
    boolean isConfirmed() {
      return file.toString().endsWith(".backup")
          && !identity.isEmpty()
          && !identity.equals(NO_IDENTITY);
    }
  }

  /**
   * Where and how often to save.
   *
   * @param name the prefix of each file name
   * @param keep how many backups to retain
   */
  public record Options(Path directory, String name, Duration interval, int keep) {
    public Options {
      if (interval.toSeconds() < 1) {
        throw new IllegalArgumentException(
            "muster.backup.interval must be at least 1s, but is " + interval.toMillis() + "ms");
      }
      if (keep < 1) {
        throw new IllegalArgumentException("muster.backup.keep must be at least 1, but is " + keep);
      }
    }
  }

  private final Options options;
  private final Supplier<State> state;
  private final InstantSource clock;
  private final Pattern ownFile;
  private final AtomicLong failures = new AtomicLong();
  private volatile Instant lastSuccess;
  private volatile boolean isFailing;
  private volatile @Nullable Saved newestConfirmed;
  private Instant due;

  /**
   * Resumes the schedule of a directory, which is created if necessary.
   *
   * @param state blocks for a linearizable read, so that stale backups never displace good ones
   */
  public BackupSchedule(Options options, Supplier<State> state, InstantSource clock)
      throws IOException {
    this.options = options;
    this.state = state;
    this.clock = clock;
    this.ownFile =
        Pattern.compile(
            Pattern.quote(options.name)
                + "-(?<time>\\d{8}T\\d{6}Z)(-(?<identity>\\p{XDigit}{8}))?"
                + "\\.(backup|unconfirmed)(?<partial>\\..+"
                + Pattern.quote(BackupFiles.PARTIAL)
                + ")?");
    DataDirectory.create(options.directory);
    this.lastSuccess = Objects.requireNonNullElse(scan().floorKey(clock.instant()), Instant.EPOCH);
    this.due = lastSuccess.plus(options.interval);
  }

  /** Saves a backup if one is due. A failure is logged, counted and retried. Not thread-safe. */
  public void runIfDue() {
    Instant now = clock.instant();
    due = Collections.min(List.of(due, now.plus(options.interval))); // The clock can step back.
    if (now.isBefore(due)) {
      return;
    }
    try {
      Backup backup = Backup.of(state.get(), now);
      scan(); // The predecessor's files may have been moved away.
      String extension = predecessor(backup.state()) == null ? "backup" : "unconfirmed";
      Path file =
          options.directory.resolve(
              "%s-%s-%s.%s"
                  .formatted(
                      options.name, TIME.format(now), shortIdentity(backup.state()), extension));
      BackupFiles.save(file, out -> BackupFormat.write(backup, out));
      LOG.infof("Saved revision %d to %s", backup.state().revision(), file);
      lastSuccess = now;
      due = now.plus(options.interval);
      deleteOldest(now);
      isFailing = false;
    } catch (IOException | RuntimeException e) {
      isFailing = true;
      failures.incrementAndGet();
      LOG.errorf("Scheduled backup to %s failed: %s", options.directory, e);
      if (!due.isAfter(now)) {
        due = now.plus(Collections.min(List.of(options.interval, RETRY_AFTER)));
      }
    }
  }

  /**
   * Returns this node's newest backup if it is of another cluster, and the cluster with this state
   * has started empty. That is what a lost data directory looks like.
   */
  public @Nullable Path predecessor(State current) {
    Saved newest = newestConfirmed;
    return newest != null
            && current.restoredRevision() == 0
            && !newest.identity.equals(shortIdentity(current))
            && Files.exists(newest.file)
        ? newest.file
        : null;
  }

  /** Returns zeros for a cluster whose leader has not assigned an identity yet. */
  private static String shortIdentity(State state) {
    String identity = ClusterIdentity.of(state);
    return identity.isEmpty() ? NO_IDENTITY : identity.substring(0, IDENTITY_CHARS);
  }

  /**
   * Deletes all but the newest backups and the last one of each identity. Ignores files dated in
   * the future, which must not displace the backup that was just saved.
   */
  private void deleteOldest(Instant now) throws IOException {
    Set<String> identities = new HashSet<>();
    int count = 0;
    for (Saved saved : scan().headMap(now, true).descendingMap().values()) {
      count++;
      boolean isLastOfIdentity = identities.add(saved.identity);
      if (count > options.keep && !isLastOfIdentity) {
        Files.deleteIfExists(saved.file);
      }
    }
  }

  /** Returns the time of the newest backup, or the Unix epoch if there is none. */
  public Instant lastSuccess() {
    return lastSuccess;
  }

  /** Returns whether the newest backup is at most two intervals old, plus the time for a retry. */
  public boolean isUpToDate() {
    return !clock
        .instant()
        .isAfter(lastSuccess.plus(options.interval.multipliedBy(2)).plus(RETRY_AFTER));
  }

  /** Returns whether the last attempt has failed. */
  public boolean isFailing() {
    return isFailing;
  }

  public long failures() {
    return failures.get();
  }

  /** Lists this node's backups, notes the newest, and deletes the partial files of a crash. */
  private NavigableMap<Instant, Saved> scan() throws IOException {
    NavigableMap<Instant, Saved> saved = new TreeMap<>();
    try (var files = Files.newDirectoryStream(options.directory)) {
      for (Path file : files) {
        Matcher name = ownFile.matcher(file.getFileName().toString());
        if (!name.matches()) {
          continue;
        }
        if (name.group("partial") == null) {
          saved.put(
              TIME.parse(name.group("time"), Instant::from),
              new Saved(file, Objects.requireNonNullElse(name.group("identity"), "")));
        } else {
          Files.deleteIfExists(file);
        }
      }
    }
    newestConfirmed =
        saved.reversed().values().stream().filter(Saved::isConfirmed).findFirst().orElse(null);
    return saved;
  }
}
