package dev.muster.config.check;

import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the harm {@code break}: loads each running configuration that a change concerns, before and
 * after the change. Its cost follows those configurations, and not the size of the namespace.
 * Single-use, and for a worker thread.
 */
public final class BreakCheck {
  private final String namespace;
  private final List<Preview.Edit> edits;
  private final Set<String> edited;
  private final LayerSource before;
  private final Breakages breakages;
  private final Set<String> intact = new HashSet<>();

  /**
   * What the check has found.
   *
   * @param intact the applications with a running configuration that reads an edited item, and
   *     loads after the change
   */
  public record Result(List<HarmFinding> findings, Set<String> intact) {
    public static final Result NONE = new Result(List.of(), Set.of());
  }

  /** Prepares the check of edits to distinct items. */
  public BreakCheck(State state, String namespace, List<Preview.Edit> edits, Secrets secrets) {
    this(new LayerSource(state, namespace, secrets), namespace, edits);
  }

  BreakCheck(LayerSource before, String namespace, List<Preview.Edit> edits) {
    this.namespace = namespace;
    this.edits = edits;
    this.edited = edits.stream().map(Preview.Edit::item).collect(Collectors.toSet());
    this.before = before;
    this.breakages = new Breakages(edited);
  }

  /** Returns false if the quota for records is used up, so that processes run without one. */
  static boolean knowsAllProcesses(State state) {
    long capacityBytes = Math.min(state.settings().dataBudgetBytes(), Heap.DATA_BYTES);
    return Processes.freeBytes(state, capacityBytes) > 0;
  }

  /**
   * Runs the check.
   *
   * @param outlives selects the rollouts that go on after the change, whose canaries must load too
   * @throws MusterException {@code check-incomplete} if a limit ends it before it finds anything
   */
  public Result run(Predicate<ChangeRollout> outlives) {
    RunningReads reads = RunningReads.of(before, namespace);
    if (reads == null) {
      throw incomplete("The namespace has too many running configurations.");
    }
    Set<ClientSpec> requests =
        edited.stream().flatMap(reads::dependingOn).collect(Collectors.toSet());
    List<ClientProcess> directReaders = readersOfNewSecrets();
    List<HarmFinding> findings = new ArrayList<>();
    if (!requests.isEmpty() || !directReaders.isEmpty()) {
      LayerSource after = before.after(edits);
      if (after == null) {
        throw incomplete("Its result could not be computed.");
      }
      boolean isComplete = loadAll(requests, after, canaries(outlives));
      findings.addAll(breakages.findings());
      Stream<ClientProcess> concerned =
          Stream.concat(requests.stream().flatMap(reads::processesOf), directReaders.stream());
      findings.addAll(new Lockouts(before, after, namespace, edits).find(concerned));
      if (!isComplete && findings.isEmpty()) {
        throw incomplete("It concerns too many configurations. Split it.");
      }
    }
    if (findings.isEmpty() && !knowsAllProcesses(before.state)) {
      findings.addAll(ofKnownApplications(before.state, namespace, edits));
    }
    return new Result(findings, intact);
  }

  /**
   * Returns the breakages of all applications that the namespace knows, whether or not they run.
   * This costs in proportion to their number.
   *
   * @throws MusterException {@code check-incomplete} if a limit ends it before it finds anything
   */
  public static List<HarmFinding> ofKnownApplications(
      State state, String namespace, List<Preview.Edit> edits) {
    ChangeAnalysis analysis = ChangeAnalysis.of(state, namespace, edits);
    var found = new Breakages(edits.stream().map(Preview.Edit::item).collect(Collectors.toSet()));
    analysis.regressions().forEach(at -> found.add(at.client(), at.error(), at.items(), false));
    List<HarmFinding> findings = found.findings();
    if (findings.isEmpty() && !analysis.hasCheckedCandidates()) {
      throw incomplete("It concerns too many applications. Split it, or the namespace.");
    }
    return findings;
  }

  /** A process that reads single items keeps its access, unless one of them becomes a secret. */
  private List<ClientProcess> readersOfNewSecrets() {
    List<String> secrets =
        edits.stream().filter(Preview.Edit::writesSecret).map(Preview.Edit::item).toList();
    return ProcessIndex.of(before.state, namespace).concernedBy(secrets, Set.of()).stream()
        .filter(process -> !process.isEnded())
        .toList();
  }

  /** Returns the items whose canaries some processes will get together with the change. */
  private Set<String> canaries(Predicate<ChangeRollout> outlives) {
    return ChangeRollout.list(before.state, namespace).stream()
        .filter(rollout -> !rollout.first().isHalted() && outlives.test(rollout))
        .flatMap(rollout -> rollout.itemNames().stream())
        .collect(Collectors.toSet());
  }

  /** Loads each configuration with and without the canaries. Returns false if the budget ends. */
  private boolean loadAll(Set<ClientSpec> requests, LayerSource after, Set<String> canaries) {
    for (ClientSpec request : requests) {
      if (!before.budget.trySearch()) {
        return false;
      }
      if (loads(request, after, rollout -> false) && !canaries.isEmpty()) {
        loads(request, after, rollout -> canaries.contains(rollout.item()));
      }
    }
    return true;
  }

  /** Returns whether a configuration loads after the change, and notes it if it stops loading. */
  private boolean loads(ClientSpec request, LayerSource after, Predicate<Rollout> canaries) {
    var changed = new Load(after, request, canaries);
    MusterException failure = changed.failure();
    if (failure == null) {
      if (!Collections.disjoint(changed.items, edited)) {
        intact.add(request.app());
      }
      return true;
    }
    var current = new Load(before, request, canaries);
    // A label that one of the client's repositories no longer has is meant to get a 404.
    if (failure.code() != ErrorCode.NOT_FOUND && current.failure() == null) {
      Set<String> items = new HashSet<>(changed.items);
      items.addAll(current.items);
      breakages.add(request, failure, items, changed.mayQuoteSecret(failure));
    }
    return false;
  }

  static MusterException incomplete(String reason) {
    return new MusterException(
            ErrorCode.CHECK_INCOMPLETE,
            "Nothing was written, because the change could not be checked. %s To go on without that check, repeat the request with allow=break, or the command with --allow break."
                .formatted(reason))
        .notDone();
  }
}
