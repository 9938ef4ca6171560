package dev.muster.store.raft.log;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * Durably stores the term and the vote. Thread-safe. A vote never changes within its term, because
 * a second vote could elect a second leader.
 *
 * <p>The value in the {@link TwoSlotFile} file is the term (8 bytes), then a nullable JGroups
 * address.
 */
final class VoteFile implements Closeable {
  private static final String NAME = "vote";
  private static final long MAGIC = 0x4D555354564F5445L; // MUSTVOTE
  private static final Logger LOG = Logger.getLogger(VoteFile.class);

  private final TwoSlotFile slots;
  private long term;
  private @Nullable Address vote;

  private VoteFile(TwoSlotFile slots, long term, @Nullable Address vote) {
    this.slots = slots;
    this.term = term;
    this.vote = vote;
  }

  static boolean exists(LogDirectory directory) {
    return Files.exists(directory.file(NAME));
  }

  static VoteFile create(LogDirectory directory) throws IOException {
    Path file = directory.file(NAME);
    return new VoteFile(TwoSlotFile.create(directory, file, MAGIC, encode(0, null)), 0, null);
  }

  static VoteFile open(LogDirectory directory) throws IOException {
    Path file = directory.file(NAME);
    TwoSlotFile slots = TwoSlotFile.open(directory, file, MAGIC);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(slots.value()));
    try {
      VoteFile opened = new VoteFile(slots, in.readLong(), Util.readAddress(in));
      slots.fsync();
      if (slots.hasDamagedSlot()) {
        LOG.warnf("%s: one of the two copies is incomplete; using the other", file);
        slots.writeDurably(slots.value());
      }
      return opened;
    } catch (ClassNotFoundException e) {
      slots.close();
      throw DamagedLogException.in(file, "the vote has an address of unknown kind: " + e);
    }
  }

  synchronized long term() {
    return term;
  }

  synchronized @Nullable Address vote() {
    return vote;
  }

  /** Stores a higher term without a vote, ignores the current term and rejects a lower one. */
  synchronized void term(long next) throws IOException {
    if (next < term) {
      throw new IllegalArgumentException(
          "The term cannot go back from %d to %d: this node may have voted in between"
              .formatted(term, next));
    }
    if (next > term) {
      store(next, null);
    }
  }

  /** Stores a vote in the current term. Null is ignored: a vote cannot be withdrawn. */
  synchronized void vote(@Nullable Address candidate) throws IOException {
    if (candidate == null || candidate.equals(vote)) {
      return;
    }
    if (vote != null) {
      throw new IllegalStateException(
          "This node voted for %s in term %d; it cannot vote for %s as well"
              .formatted(vote, term, candidate));
    }
    store(term, candidate);
  }

  /** Atomically stores a term and a vote in it. */
  synchronized void storeTermAndVote(long next, Address candidate) throws IOException {
    if (next > term) {
      store(next, Objects.requireNonNull(candidate));
    } else {
      term(next);
      vote(candidate);
    }
  }

  private void store(long nextTerm, @Nullable Address nextVote) throws IOException {
    slots.writeDurably(encode(nextTerm, nextVote));
    term = nextTerm;
    vote = nextVote;
  }

  private static byte[] encode(long term, @Nullable Address vote) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeLong(term);
    Util.writeAddress(vote, out);
    return bytes.toByteArray();
  }

  @Override
  public synchronized void close() throws IOException {
    slots.close();
  }
}
