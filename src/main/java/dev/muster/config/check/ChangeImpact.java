package dev.muster.config.check;

import dev.muster.config.application.CandidateApplications;
import dev.muster.config.application.PreviewedChange;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a change does to the readers of its items. The harms, the warnings and the plan all take it
 * from here, and each part is computed when the first of them needs it. Its cost follows those
 * readers, and not the size of the namespace. For one worker at a time.
 *
 * <p>It finds the readers through {@link RunningReads} and {@link CandidateApplications}, and makes
 * a {@link Comparison} of each one's configuration. {@link ReaderCheck} turns those into harms, and
 * {@link ShownValues} into the keys of the plan and of the warnings. They differ only in what they
 * may know of a secret.
 */
public final class ChangeImpact {
  final State state;
  final String namespace;
  final List<Preview.Edit> edits;
  private final Secrets secrets;
  private final Terms terms;
  private @Nullable PreviewedChange preview;
  private @Nullable CandidateApplications applications;
  private @Nullable RunningReads reads;
  private @Nullable Verdict onRunning;
  private @Nullable Verdict onStopped;

  /**
   * What the check must know of a change, apart from its edits.
   *
   * @param dropped the deleted items that readers must not miss
   * @param canaries returns the items whose canaries some processes will get with the change
   * @param standIns returns the text that replaces a secret's values, or null to keep them
   */
  public record Terms(
      Set<String> dropped,
      Supplier<Set<String>> canaries,
      Function<String, @Nullable String> standIns) {
    /** Finds only the harm {@code break}, in the published items. */
    public static final Terms PLAIN = new Terms(Set.of(), Set::of, item -> item);
  }

  /** Prepares the analysis of edits to distinct items. */
  public ChangeImpact(
      State state, String namespace, List<Preview.Edit> edits, Secrets secrets, Terms terms) {
    this.state = state;
    this.namespace = namespace;
    this.edits = edits;
    this.secrets = secrets;
    this.terms = terms;
  }

  public List<Preview.Edit> edits() {
    return edits;
  }

  /** Returns the known applications that the change may affect, running or not. */
  public CandidateApplications applications() {
    if (applications == null) {
      applications = new CandidateApplications(preview());
    }
    return applications;
  }

  /** Returns the values that change, for a caller who may reveal some items. */
  public ShownValues values(Predicate<String> mayReveal) {
    return new ShownValues(preview(), secrets, mayReveal);
  }

  /** Returns the harms that only the loading of configurations can find in this change. */
  public Set<Harm> possibleHarms() {
    return terms.dropped.isEmpty() ? Set.of(Harm.BREAK) : Set.of(Harm.BREAK, Harm.DROP);
  }

  /** Returns whether the edits cannot by themselves make a configuration fail, or take its file. */
  public boolean isInert() {
    return edits.stream().allMatch(edit -> HarmlessWrites.isInert(state, namespace, edit));
  }

  /**
   * Returns the harms to all readers.
   *
   * @param isStrict whether every stopped application must be checked, whatever that costs
   * @throws MusterException {@code check-incomplete} if a limit ends the check before it finds a
   *     harm that is not allowed
   */
  public List<HarmFinding> harms(Set<Harm> allowed, boolean isStrict) {
    // A process that has found no room for its record looks stopped.
    boolean needsStopped = isStrict || !Processes.areAllRecorded(state);
    List<HarmFinding> found = new ArrayList<>(onRunning().findings());
    if (needsStopped || !isInert()) {
      found.addAll(onStopped().findings());
    }
    boolean isComplete = onRunning().isComplete() && (!needsStopped || onStopped().isComplete());
    if (!isComplete && found.stream().map(HarmFinding::harm).allMatch(allowed::contains)) {
      throw incomplete("It concerns too many configurations. Split it, or the namespace.");
    }
    return found;
  }

  /** Returns what happens to running processes, and to the objects that bridges fill. */
  public Verdict onRunning() {
    if (onRunning == null) {
      onRunning = new ReaderCheck(this, terms).ofRunning();
    }
    return onRunning;
  }

  /** Returns what happens to the other configurations of the {@link #applications}. */
  public Verdict onStopped() {
    if (onStopped == null) {
      onStopped = new ReaderCheck(this, terms).ofStopped();
    }
    return onStopped;
  }

  /** Returns the running configurations, or null if the namespace has too many to search. */
  @Nullable RunningReads reads() {
    if (reads == null) {
      reads = RunningReads.of(source(), namespace);
    }
    return reads;
  }

  /** Returns the running configurations that may read one of some items, or would if it existed. */
  Set<ClientSpec> requestsOf(Collection<String> items) {
    return Stream.ofNullable(reads())
        .flatMap(running -> items.stream().flatMap(running::dependingOn))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the items before the change, with a limit on work of their own. */
  LayerSource source() {
    return new LayerSource(state, namespace, secrets, terms.standIns);
  }

  PreviewedChange preview() {
    if (preview == null) {
      preview = PreviewedChange.of(state, namespace, edits);
    }
    return preview;
  }

  MusterException incomplete(String reason) {
    String allow = Harm.join(possibleHarms());
    return new MusterException(
            ErrorCode.CHECK_INCOMPLETE,
            "Nothing was written, because the change could not be checked. %s To go on without that check, repeat the request with allow=%s, or the command with --allow %s."
                .formatted(reason, allow, allow))
        .with("allow", allow)
        .notDone();
  }
}
