package dev.muster.cluster.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that the operations can be ordered, each between its call and its return, so that a {@link
 * Register} produces the responses that the clients got.
 *
 * <p>Each key is searched separately, with Wing and Gong's algorithm and Lowe's memoisation
 * ("Testing for linearizability", 2017), as in Porcupine and Knossos. An operation with an unknown
 * outcome may take effect at any time after its call, or never.
 */
public final class Linearizability {
  /** The search reports a key as undecided after this many configurations. */
  private static final int CONFIGURATIONS_MAX = 1_000_000;

  private Linearizability() {}

  /** Returns one message for each key whose history is not linearizable. */
  public static List<String> violations(List<Operation> history) {
    Map<String, List<Operation>> byKey =
        history.stream()
            .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
    List<String> violations = new ArrayList<>();
    byKey.forEach((key, operations) -> {
      String violation = new Search(operations).run();
      if (violation != null) {
        violations.add("key " + key + ": " + violation);
      }
    });
    return violations;
  }

  /**
   * The operations ordered so far and the resulting state. Equal configurations are searched once.
   */
  private record Configuration(
      int firstPending, BitSet laterDone, BitSet unknownApplied, Register register) {}

  /** One level of the search: the candidate operations and the next one to try. */
  private static final class Frame {
    final Register register;
    final List<Step> steps;
    int next;
    Step current;

    Frame(Register register, List<Step> steps) {
      this.register = register;
      this.steps = steps;
    }
  }

  /** An operation that may come next. */
  private record Step(Operation operation, BitSet marks, int index) {}

  /** The search through one key's operations. */
  private static final class Search {
    // A heuristic: order by revision, with the writer first. The first path is then nearly always
    // right, and the search still tries all others.
    private static final Comparator<Step> LIKELY_FIRST =
        Comparator.comparingLong((Step step) -> step.operation.outcome().revision())
            .thenComparing(step -> !step.operation.isAcknowledgedWrite());

    private final List<Operation> completed;
    private final List<Operation> unknown;
    private final BitSet done = new BitSet();
    private final BitSet unknownApplied = new BitSet();
    private final Set<Configuration> seen = new HashSet<>();
    private int furthest = -1;
    private String furthestDescription = "";

    Search(List<Operation> operations) {
      Comparator<Operation> byCall = Comparator.comparingLong(Operation::invokedNanos);
      completed = operations.stream().filter(each -> !each.isUnknown()).sorted(byCall).toList();
      unknown = operations.stream().filter(Operation::isUnknown).sorted(byCall).toList();
    }

    /** Returns null if a valid order exists, and otherwise the reason. */
    String run() {
      Deque<Frame> path = new ArrayDeque<>();
      path.push(frame(Register.INITIAL));
      while (done.cardinality() < completed.size()) {
        Frame frame = path.peek();
        if (frame == null) {
          return "no order of the operations explains the responses; got as far as "
              + furthestDescription;
        }
        if (frame.current != null) {
          frame.current.marks.clear(frame.current.index);
          frame.current = null;
        }
        Register after = advance(frame);
        if (after == null) {
          path.pop();
          continue;
        }
        if (seen.size() > CONFIGURATIONS_MAX) {
          return "undecided after "
              + CONFIGURATIONS_MAX
              + " configurations; last at "
              + furthestDescription;
        }
        path.push(frame(after));
      }
      return null;
    }

    /** Takes the next valid step to an unvisited configuration. Returns null if there is none. */
    private Register advance(Frame frame) {
      while (frame.next < frame.steps.size()) {
        Step step = frame.steps.get(frame.next++);
        Register after = frame.register.step(step.operation.request(), step.operation.outcome());
        if (after == null) {
          continue;
        }
        step.marks.set(step.index);
        if (seen.add(configuration(after))) {
          frame.current = step;
          return after;
        }
        step.marks.clear(step.index);
      }
      return null;
    }

    private Configuration configuration(Register register) {
      int firstPending = done.nextClearBit(0);
      BitSet later = done.get(firstPending, Math.max(firstPending, done.length()));
      return new Configuration(firstPending, later, (BitSet) unknownApplied.clone(), register);
    }

    /** Collects the candidates: the operations called before the earliest pending one returned. */
    private Frame frame(Register register) {
      List<Step> steps = new ArrayList<>();
      long firstReturn = Long.MAX_VALUE;
      for (int index = done.nextClearBit(0);
          index < completed.size();
          index = done.nextClearBit(index + 1)) {
        Operation operation = completed.get(index);
        if (operation.invokedNanos() > firstReturn) {
          break;
        }
        steps.add(new Step(operation, done, index));
        firstReturn = Math.min(firstReturn, operation.returnedNanos());
      }
      steps.sort(LIKELY_FIRST);
      recordFurthestProgress(register, steps);
      // Try unknown outcomes last, because most of them are not needed to explain the history.
      for (int index = unknownApplied.nextClearBit(0);
          index < unknown.size();
          index = unknownApplied.nextClearBit(index + 1)) {
        if (unknown.get(index).invokedNanos() > firstReturn) {
          break;
        }
        steps.add(new Step(unknown.get(index), unknownApplied, index));
      }
      return new Frame(register, steps);
    }

    private void recordFurthestProgress(Register register, List<Step> steps) {
      if (done.cardinality() > furthest) {
        furthest = done.cardinality();
        furthestDescription =
            String.format(
                "%d of %d, where the key held %s and next would be one of:%s",
                furthest,
                completed.size(),
                register,
                steps.stream().map(step -> "\n  " + step.operation).collect(Collectors.joining()));
      }
    }
  }
}
