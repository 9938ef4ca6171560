package org.jgroups.protocols.raft;

import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member without a log from voting until it has caught up. Confined to the Raft thread.
 *
 * <p>A member that lost its disk may have voted and acknowledged entries. If it voted with an empty
 * log, a member without those entries could be elected. So it abstains:
 *
 * <ol>
 *   <li>It accepts no entries until it has adopted the highest term of either all other voters or a
 *       majority that does not abstain (Viewstamped Replication's recovery, Liskov and Cowling
 *       2012, section 4.3). Its lost disk may have helped to depose the leader of an older term.
 *   <li>It then accepts entries, and its acknowledgments count. Its vote counts only in an election
 *       in which every voter takes part.
 *   <li>It stops abstaining once, within one term, it has committed up to the first commit index it
 *       received and an entry of that term. It then records a vote for that term's leader.
 * </ol>
 *
 * <p>As long as fewer than a majority abstain, this guarantees:
 *
 * <ul>
 *   <li>One leader per term. A second election needs either a majority of intact members, which
 *       overlaps the first, or all members, including an intact one that has already voted. A vote
 *       is for an address, so a restarted coordinator cannot reuse it.
 *   <li>A leader has all committed entries. The intact members of an entry's majority overlap any
 *       majority of intact voters. If all members vote, one has the entry and the best log wins.
 *   <li>A deposed leader gets no acknowledgment. Every majority that included the lost disk has an
 *       intact member that reported its term. If that member votes later, its vote exposes the lost
 *       disk's ({@link Generations}).
 *   <li>Catching up restores everything that the lost disk acknowledged. Earlier terms' entries
 *       precede the leader's first one. The leader drops the old process's acknowledgments before
 *       it contacts the new one, so its first commit index covers those of the current term.
 *   <li>A restart begins again at step 1, because the marker file is written before the log.
 * </ul>
 *
 * <p>Losing a majority of disks can lose writes; empty replacements then elect the best surviving
 * log. A directory restored from a copy abstains only if the copy is detected. Three members cannot
 * elect a leader while one abstains and another is down.
 *
 * <p>In a new cluster all members abstain, so the first election needs all of them. An empty
 * majority is not enough: n1 and n2 commit, n2 loses its disk while n1 is down, and n3 starts for
 * the first time. If n2 and n3 could elect a leader, one lost disk would lose n1's entries.
 */
@NullMarked
public final class Abstention {
  /** The file that exists next to the log while the member abstains. */
  public static final String MARKER = "abstaining";

  private final @Nullable Path directory;
  private boolean abstaining;

  private Abstention(@Nullable Path directory, boolean abstaining) {
    this.directory = directory;
    this.abstaining = abstaining;
  }

  /** Loads the state before the log is opened. A member without a log starts to abstain. */
  public static Abstention load(Path directory, Path log) throws IOException {
    Files.createDirectories(directory);
    if (Files.exists(directory.resolve(MARKER))) {
      return new Abstention(directory, true);
    }
    if (Files.exists(log)) {
      try (Stream<Path> files = Files.list(log)) {
        if (files.findAny().isPresent()) {
          return new Abstention(directory, false);
        }
      }
    }
    begin(directory);
    return new Abstention(directory, true);
  }

  /** Makes the directory's member abstain from its next start, even if it has a log. */
  public static void begin(Path directory) throws IOException {
    FileChannel.open(directory.resolve(MARKER), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
        .close();
    Platform.syncDirectory(directory);
  }

  /** Returns an instance without a marker file, for tests. */
  static Abstention inMemory(boolean abstaining) {
    return new Abstention(null, abstaining);
  }

  boolean isAbstaining() {
    return abstaining;
  }

  /** Returns the directory of the marker, or null without one. */
  @Nullable Path directory() {
    return directory;
  }

  /** Makes the running member abstain again. */
  void resume() throws IOException {
    if (directory != null) {
      begin(directory);
    }
    abstaining = true;
  }

  void end() throws IOException {
    if (directory != null) {
      Files.deleteIfExists(directory.resolve(MARKER));
      Platform.syncDirectory(directory);
    }
    abstaining = false;
  }
}
