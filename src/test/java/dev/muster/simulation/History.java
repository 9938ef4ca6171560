package dev.muster.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.store.codec.EntryCodec;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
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
final class History {

  record Logged(long position, Bytes bytes) {
    Entry decode() {
      return EntryCodec.decode(position, bytes.array(), 0, bytes.length());
    }
  }

  /** Identifies an entry across retries. */
  record Id(String proposer, long incarnation, long sequence) {}

  /**
   * An encoded state.
   *
   * @param next the index of the next log entry to apply
   */
  record Snapshot(Bytes bytes, int next) {
    State read() {
      return History.read(bytes.array());
    }
  }

  private final Map<Long, Long> chains = new HashMap<>();
  private final Map<Long, byte[]> snapshots = new HashMap<>();
  private final Map<Id, Long> positions = new HashMap<>();
  private final Map<Id, List<Reply>> answers = new HashMap<>();
  private final Set<String> met = new TreeSet<>();

  /** Checks a result against what other replicas got at the same position. */
  void applied(Logged logged, Entry entry, Step step) {
    long position = logged.position();
    Id id = new Id(entry.proposer(), entry.incarnation(), entry.sequence());
    if (step.verdict() == Proposer.Verdict.APPLIED) {
      Long before = positions.putIfAbsent(id, position);
      assertEquals(position, before == null ? position : before, () -> id + " was applied twice");
      List<Reply> known = answers.putIfAbsent(id, step.replies());
      assertEquals(
          known == null ? step.replies() : known, step.replies(), "replicas replied differently");
    }
    if (step.verdict() == Proposer.Verdict.REPEATED) {
      List<Reply> first = answers.get(id);
      assertNotNull(first, () -> id + " is reported as repeated but was never applied");
      Proposer proposer = step.state().proposers().get(entry.proposer());
      List<Reply> kept = proposer == null ? null : proposer.answersTo(entry.sequence());
      assertEquals(first, kept == null ? first : kept, "replies to a repeated entry");
    }
    met.add(step.verdict().toString());
    step.events().forEach(event -> met.add(event.type().toString()));
    for (Reply reply : step.replies()) {
      if (reply instanceof Reply.Refused refused) {
        met.add(refused.why().toString());
      }
    }
    Long known = chains.putIfAbsent(position, step.state().chain());
    if (known != null && known != step.state().chain()) {
      throw new AssertionError(
          "replicas differ: chain %x, but another had %x".formatted(step.state().chain(), known));
    }
  }

  @Nullable List<Reply> answers(Id id) {
    return answers.get(id);
  }

  /** Returns the names of the verdicts, rejection reasons and event types that occurred. */
  Set<String> met() {
    return met;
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
