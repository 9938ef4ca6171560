package dev.muster.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.store.codec.EntryCodec;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Records the first result at each log position, and checks that all other replicas match it. */
final class ReplicaChecker {

  record LoggedEntry(long position, Bytes bytes) {
    Entry decode() {
      return EntryCodec.decode(position, bytes.array(), 0, bytes.length());
    }
  }

  /** Identifies an entry across retries. */
  record EntryId(String proposer, long incarnation, long sequence) {}

  /**
   * An encoded state.
   *
   * @param next the index of the next log entry to apply
   */
  record Snapshot(Bytes bytes, int next) {
    State read() {
      return ReplicaChecker.read(bytes.array());
    }
  }

  private final Map<Long, Long> chains = new HashMap<>();
  private final Map<Long, byte[]> snapshots = new HashMap<>();
  private final Map<EntryId, Long> positions = new HashMap<>();
  private final Map<EntryId, List<Reply>> replies = new HashMap<>();
  private final Set<String> covered = new TreeSet<>();

  /** Checks a result against what other replicas got at the same position. */
  void checkApplied(LoggedEntry logged, Entry entry, ApplyResult result) {
    long position = logged.position();
    EntryId id = new EntryId(entry.proposer(), entry.incarnation(), entry.sequence());
    if (result.verdict() == Proposer.Verdict.APPLIED) {
      Long before = positions.putIfAbsent(id, position);
      assertEquals(position, before == null ? position : before, () -> id + " was applied twice");
      List<Reply> known = replies.putIfAbsent(id, result.replies());
      assertEquals(
          known == null ? result.replies() : known,
          result.replies(),
          "replicas replied differently");
    }
    if (result.verdict() == Proposer.Verdict.REPEATED) {
      List<Reply> first = replies.get(id);
      assertNotNull(first, () -> id + " is reported as repeated but was never applied");
      Proposer proposer = result.state().proposers().get(entry.proposer());
      List<Reply> retained = proposer == null ? null : proposer.repliesTo(entry.sequence());
      assertEquals(first, retained == null ? first : retained, "replies to a repeated entry");
    }
    covered.add(result.verdict().toString());
    result.events().forEach(event -> covered.add(event.type().toString()));
    for (Reply reply : result.replies()) {
      if (reply instanceof Reply.Rejected rejected) {
        covered.add(rejected.reason().toString());
      }
    }
    Long known = chains.putIfAbsent(position, result.state().chain());
    if (known != null && known != result.state().chain()) {
      throw new AssertionError(
          "replicas differ: chain %x, but another had %x".formatted(result.state().chain(), known));
    }
  }

  @Nullable List<Reply> replies(EntryId id) {
    return replies.get(id);
  }

  /** Returns the names of the verdicts, rejection reasons and event types that occurred. */
  Set<String> covered() {
    return covered;
  }

  /** Takes a snapshot, and checks that it equals those of other replicas at the same position. */
  Snapshot snapshot(State state, int next) {
    byte[] bytes = write(state);
    byte[] known = snapshots.putIfAbsent(state.applied(), bytes);
    assertArrayEquals(
        known == null ? bytes : known, bytes, () -> "replicas differ at " + state.applied());
    State read = read(bytes);
    Invariants.check(read);
    assertEquals(
        state, read, () -> "the snapshot of entry " + state.applied() + " differs from the state");
    return new Snapshot(Bytes.wrap(bytes), next);
  }

  static byte[] write(State state) {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      SnapshotCodec.write(state, out);
      return out.toByteArray();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  static State read(byte[] bytes) {
    try {
      return SnapshotCodec.read(new ByteArrayInputStream(bytes));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
