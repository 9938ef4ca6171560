package org.jgroups.protocols.raft;

import dev.muster.file.StagedFile;
import dev.muster.store.raft.membership.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Fences the earlier disks of each member, without clocks. Confined to the Raft thread.
 *
 * <p>A member that starts without its data claims a generation above any that its name had. It
 * acknowledges no entry until a majority has stored that generation ({@link Abstention}). Pings,
 * votes and election results carry all known generations, and only the pings of an older generation
 * are processed. Any majority that includes an earlier disk also includes a member that stored the
 * new generation. If that member voted first, it reported the election's term to the new disk.
 * Otherwise its vote exposes the earlier disk.
 *
 * <p>Founding members have generation 0.
 */
@NullMarked
final class Generations {
  private static final String FILE = "generations";

  private final GuardedRaft raft;
  private @Nullable Path file;
  private Map<String, Long> newest = Map.of();
  private boolean claimed;

  Generations(GuardedRaft raft) {
    this.raft = raft;
  }

  void load(Path directory) throws IOException {
    file = directory.resolve(FILE);
    try {
      newest = Files.exists(file) ? decode(Files.readString(file).trim()) : Map.of();
    } catch (IllegalArgumentException malformed) {
      throw new IOException(file + " is damaged: " + malformed.getMessage(), malformed);
    }
  }

  Map<String, Long> all() {
    return newest;
  }

  long of(String member) {
    return newest.getOrDefault(member, 0L);
  }

  /** Returns whether the sender is its member's newest generation and has stored this node's. */
  boolean isConfirmedBy(String sender, Announcement theirs) {
    return theirs.generationOf(sender) >= of(sender)
        && theirs.generationOf(raft.raftId()) >= of(raft.raftId());
  }

  /** Stores the newer generations in an announcement, and claims one if this node needs it. */
  void merge(String sender, long term, Announcement theirs) {

    // A node in an older term may have another cluster's disk, and must not disturb a leader.
    boolean trusted =
        term >= raft.currentTerm() || raft.leader() == null || raft.recovery.isAbstaining();
    String self = raft.raftId();
    Map<String, Long> next = new TreeMap<>(newest);
    theirs
        .generations()
        .forEach((member, generation) -> {
          if (trusted || member.equals(sender)) {
            next.merge(member, generation, Math::max);
          }
        });
    next.keySet().removeIf(name -> !name.equals(self) && !raft.configurations.isMember(name));
    long own = next.getOrDefault(self, 0L);
    boolean clusterExists = !theirs.committed().equals(Configuration.NONE);
    if (own > of(self) || (!claimed && clusterExists && raft.recovery.isTermUnknown())) {
      raft.recovery.restartAbstention();
      claimed = true;
      // The low 32 bits distinguish two processes that claim the same next generation.
      next.put(self, (((own >>> 32) + 1) << 32) | (raft.getAddress().hashCode() & 0xFFFF_FFFFL));
    }
    if (!next.equals(newest)) {
      store(next);
      raft.election.abandonRound(); // Its votes may include one that is now fenced.
      raft.liveMembers.live(name -> !name.equals(self)).forEach(raft::ping);
    }
  }

  /** Discards the generations of another {@link Lineage}. */
  void reset() {
    claimed = false;
    store(Map.of());
  }

  private void store(Map<String, Long> next) {
    if (file != null) {
      try {
        StagedFile.writeLine(file, encode(next));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    newest = next;
    raft.recordProgress();
  }

  /** Returns the permanent text form, such as {@code a=4294967301 c=8589934599}. */
  static String encode(Map<String, Long> generations) {
    return generations.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .collect(Collectors.joining(" "));
  }

  /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
  static Map<String, Long> decode(String text) {
    Map<String, Long> generations = new TreeMap<>();
    for (String word : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
      String[] parts = word.split("=", -1);
      if (parts.length != 2) {
        throw new IllegalArgumentException("Malformed generation '" + word + "'");
      }
      generations.put(parts[0], Long.parseLong(parts[1]));
    }
    return generations;
  }
}
