package dev.muster.config.application;

import dev.muster.config.NodeCache;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.PartialConfig;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.item.Configs;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.diff.MovedEntries;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a change to some items means for the applications that read them. It examines only the
 * applications that the {@link ApplicationIndex} names, each by its own rules. Single-use, and for
 * a worker thread.
 *
 * <p>A secret counts as empty, so that no result depends on its content, except for an env file
 * that the caller passes in. A limit on work can end the analysis early, so a caller must consult
 * {@link #isComplete} before it relies on a result.
 */
public final class ChangeAnalysis {
  /** What a caller tells the user unless the analysis {@link #isComplete}. */
  public static final String INCOMPLETE =
      "Not all applications could be checked, because the analysis reached its limit.";

  private static final int CACHED_NAMESPACES_MAX = 64;

  /** Whether an application has too many reads to record, by the parent of a namespace's reads. */
  private static final NodeCache<Boolean> ANY_LACKS_READS =
      new NodeCache<>(
          CACHED_NAMESPACES_MAX,
          reads ->
              reads.children().values().stream()
                  .anyMatch(own -> own.children().size() >= ObservedRead.PER_APPLICATION_MAX));

  private static final Layers NO_LAYERS =
      new Layers(List.of(), List.of(), List.of(), 0, ConfigSize.NONE);

  /** A key's resolved values. {@code before} is null if it is added, {@code after} if removed. */
  public record ValueChange(String key, @Nullable String before, @Nullable String after) {
    /** Hides the values, but not whether they are absent or empty. */
    private ValueChange masked() {
      return new ValueChange(key, mask(before), mask(after));
    }

    private static @Nullable String mask(@Nullable String value) {
      return value == null || value.isEmpty() ? value : "********";
    }
  }

  /**
   * What changes for a client.
   *
   * @param edits the same as {@code keys}, for people to read: without the {@link MovedEntries}
   * @param secrets the edited secrets among its layers
   * @param problem why its configuration cannot be computed after the change
   */
  public record Effect(
      List<ValueChange> keys,
      List<ValueChange> edits,
      List<String> secrets,
      @Nullable String problem) {
    public static final Effect NONE = new Effect(List.of(), List.of(), List.of(), null);
  }

  /** The effect on one client, and the items whose content it may disclose. */
  public record Comparison(Effect effect, Set<String> items) {}

  /** A configuration that fails after the change, and the items that its error may quote. */
  public record Failure(ClientSpec client, MusterException error, Set<String> items) {}

  /**
   * An application that the change may affect.
   *
   * @param clients its configurations, without labels
   * @param labelSets the labels that select a variant or a document of its files
   */
  public record Candidate(
      Application application,
      List<ClientSpec> clients,
      List<SortedMap<String, String>> labelSets) {
    private Candidate(IndexedApplication entry) {
      this(entry.application(), entry.clients(), entry.labelSets());
    }

    /** Returns each of its clients without labels, and with each of the label sets. */
    public List<ClientSpec> configurations() {
      return clients.stream()
          .flatMap(client -> IndexedApplication.labelled(client, labelSets).stream())
          .toList();
    }
  }

  private final PreviewedChange change;
  private final WorkBudget budget = new WorkBudget();
  private @Nullable AffectedEntries affected;

  /** Analyzes edits to distinct items that have not been written. */
  public static ChangeAnalysis of(State state, String namespace, List<Preview.Edit> edits) {
    return new ChangeAnalysis(PreviewedChange.of(state, namespace, edits));
  }

  public ChangeAnalysis(PreviewedChange change) {
    this.change = change;
  }

  /** A caller that only {@linkplain #compare compares} known clients never needs the index. */
  private AffectedEntries affected() {
    if (affected == null) {
      affected = AffectedEntries.of(change);
    }
    return affected;
  }

  /** Returns the state after the change, in which the edited secrets are empty. */
  public State after() {
    return change.after();
  }

  /** Returns whether every edit, application and configuration so far has been examined. */
  public boolean isComplete() {
    Node reads = change.before().tree().find(ObservedRead.path(change.namespace()));
    return hasCheckedCandidates() && (reads == null || !ANY_LACKS_READS.get(reads));
  }

  /**
   * Like {@link #isComplete}, but only for the configurations that are known to use a changed item.
   * An application with too many reads to record may use one too.
   */
  public boolean hasCheckedCandidates() {
    return affected().isExhaustive()
        && !budget.hasRefused()
        && affected().entries().stream()
            .allMatch(entry ->
                entry.footprint() != null && (entry.requests().isEmpty() || !lacksReads(entry)));
  }

  private boolean lacksReads(IndexedApplication entry) {
    return ObservedRead.nodesOf(change.before(), change.namespace(), entry.name()).size()
        >= ObservedRead.PER_APPLICATION_MAX;
  }

  /** Returns the applications that may be affected, those whose own items change first. */
  public List<Candidate> candidates() {
    return affected().entries().stream().map(Candidate::new).toList();
  }

  /**
   * Returns whether an application exists already, and has a file of its own after the change. A
   * new one does not count, because any file such as a template looks like one.
   */
  public boolean keepsOwnFiles(Candidate candidate) {
    Application now = affected().index().find(candidate.application().name());
    // The defaults have no items, because all of their files are shared.
    Function<Application, List<String>> own =
        each -> each.name().equals(LayerName.DEFAULTS) ? each.files() : each.items();
    return now != null
        && !now.files().isEmpty()
        && own.apply(candidate.application()).stream()
            .anyMatch(item -> Configs.find(change.after(), change.namespace(), item) != null);
  }

  /**
   * Returns the applications that read each changed item, before or after the change. Items without
   * a reader are absent. If the readers cannot be determined, every item is shared by all.
   */
  public Map<String, Set<String>> readers() {
    Map<String, Set<String>> readers = new TreeMap<>();
    for (IndexedApplication entry :
        affected().isExhaustive() ? affected().entries() : affected().index().entries().values()) {
      boolean isKnown = affected().isExhaustive() && entry.footprint() != null;
      for (String item : isKnown ? entry.application().files() : change.items()) {
        if (change.items().contains(item)) {
          readers.computeIfAbsent(item, first -> new TreeSet<>()).add(entry.name());
        }
      }
    }
    return readers;
  }

  /** Returns the names of the services that have instances. */
  public Set<String> registered() {
    return affected().index().registered();
  }

  /**
   * Returns the applications that may read any item through a secret. The index cannot see which
   * items a secret includes, or selects through a placeholder in another file.
   *
   * @param includesItems tests whether a file is a secret that includes others; once for each file
   */
  public List<Candidate> mayReadThroughSecrets(BiPredicate<ClientSpec, String> includesItems) {
    Map<String, Boolean> isIncluding = new HashMap<>();
    List<Candidate> found = new ArrayList<>();
    for (IndexedApplication entry : affected().index().entries().values()) {
      Predicate<String> includes =
          file ->
              isIncluding.computeIfAbsent(
                  file, _ -> entry.clients().stream().anyMatch(at -> includesItems.test(at, file)));
      boolean dependsOnValues = entry.outlines().isEmpty();
      if (entry.hasSecret()
          && (dependsOnValues || entry.application().files().stream().anyMatch(includes))) {
        found.add(new Candidate(entry));
      }
    }
    return found;
  }

  /**
   * Returns the first distinct failures of configurations that load before the change. It is for
   * callers without a {@code ChangeImpact}, and leaves out secrets and env files.
   */
  public List<Failure> regressions() {
    Map<String, Failure> found = new LinkedHashMap<>();
    // After an edit that could not be applied, its item would look missing.
    for (Candidate candidate : change.isApplied() ? candidates() : List.<Candidate>of()) {
      for (ClientSpec each :
          keepsOwnFiles(candidate) ? candidate.configurations() : List.<ClientSpec>of()) {
        if (found.size() == EffectiveLimits.WARNINGS_MAX || !budget.trySearch()) {
          return List.copyOf(found.values());
        }
        ClientSpec client = each.withEnvFiles(List.of());
        Set<String> items = new HashSet<>();
        MusterException error = new Side(change.after(), client, Map.of(), items).check();
        // A label that one of the client's repositories no longer has is meant to get a 404.
        if (error != null
            && error.code() != ErrorCode.NOT_FOUND
            && new Side(change.before(), client, Map.of(), items).check() == null
            && isEdited(items)) {
          found.putIfAbsent(error.detail(), new Failure(client, error, items));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /**
   * Compares a client's configuration, or returns null if no budget is left. A configuration that
   * failed before counts as empty, so a fix lists all of its keys.
   */
  public @Nullable Comparison compare(ClientSpec client) {
    return compare(client, Map.of(), Map.of());
  }

  /**
   * Like {@link #compare(ClientSpec)}, but also finds the keys that secret env files change. Any
   * layer can refer to a secret's key, so only the values that are the same without the secrets are
   * shown, and the others are masked.
   */
  public @Nullable Comparison compare(ClientSpec client, RevealedEnvFiles revealed) {
    Comparison plain = compare(client);
    if (plain == null || client.envFiles().stream().noneMatch(revealed::contains)) {
      return plain;
    }
    Comparison full = compare(client, revealed.before(), revealed.after());
    if (full == null) {
      return null;
    }
    Effect effect = full.effect;
    if (effect.problem != null) {
      return plain; // The problem may quote a secret.
    }
    Set<ValueChange> shown = Set.copyOf(plain.effect.keys);
    UnaryOperator<List<ValueChange>> mask =
        all -> all.stream().map(key -> shown.contains(key) ? key : key.masked()).toList();
    return new Comparison(
        new Effect(mask.apply(effect.keys), mask.apply(effect.edits), effect.secrets, null),
        full.items);
  }

  private @Nullable Comparison compare(
      ClientSpec client, Map<String, ParsedItem> oldSecrets, Map<String, ParsedItem> newSecrets) {
    if (!budget.trySearch()) {
      return null;
    }
    Set<String> items = new HashSet<>();
    Side old = new Side(change.before(), client, oldSecrets, items);
    Side changed = new Side(change.after(), client, newSecrets, items);
    if (!isEdited(items)) {
      return new Comparison(Effect.NONE, items);
    }
    List<String> secrets = change.secrets().keySet().stream().filter(items::contains).toList();
    MusterException problem = changed.check();
    if (problem != null) {
      return new Comparison(new Effect(List.of(), List.of(), secrets, problem.detail()), items);
    }
    PartialConfig before = old.check() == null ? old.config : new PartialConfig(NO_LAYERS);
    SortedSet<String> compared = before.keysThatMayDiffer(changed.config);
    Map<String, String> oldValues = values(before, compared);
    Map<String, String> newValues = values(changed.config, compared);
    List<ValueChange> keys = differences(compared, oldValues, newValues);
    var moved = MovedEntries.between(oldValues, newValues);
    oldValues.keySet().removeAll(moved.before());
    newValues.keySet().removeAll(moved.after());
    List<ValueChange> edits = differences(compared, oldValues, newValues);
    budget.merged(before.processed().plus(changed.config.processed()));
    return new Comparison(new Effect(keys, edits, secrets, null), items);
  }

  private static Map<String, String> values(PartialConfig config, Set<String> keys) {
    Map<String, String> values = new HashMap<>();
    keys.forEach(key -> values.computeIfAbsent(key, config::value));
    return values;
  }

  private static List<ValueChange> differences(
      Set<String> keys, Map<String, String> before, Map<String, String> after) {
    return keys.stream()
        .map(key -> new ValueChange(key, before.get(key), after.get(key)))
        .filter(key -> !Objects.equals(key.before, key.after))
        .toList();
  }

  private boolean isEdited(Collection<String> items) {
    return items.stream().anyMatch(change.items()::contains);
  }

  /** A client's configuration in one state. */
  private final class Side implements Viewer {
    private final Set<String> items;
    private PartialConfig config = new PartialConfig(NO_LAYERS);
    private @Nullable MusterException problem;

    /**
     * Searches the layers, and adds the names that the search reads or misses to the items.
     *
     * @param edited the edited secrets that do not count as empty
     */
    Side(State state, ClientSpec client, Map<String, ParsedItem> edited, Set<String> items) {
      this.items = items;
      ParsedItemCache.Reader reader =
          (item, node) ->
              change.secrets().containsKey(item)
                  ? edited.getOrDefault(item, ParsedItem.EMPTY)
                  : budget.read(client, item, node);
      try {
        config = new PartialConfig(LayerSearch.find(state, client, this, reader));
      } catch (EffectiveException e) {
        problem = e;
      }
    }

    /** Resolves the references, and returns why the configuration fails, or null. */
    @Nullable MusterException check() {
      return problem != null ? problem : budget.check(config);
    }

    @Override
    public boolean mayReveal(String item) {
      return true; // The reader treats a secret as empty.
    }

    @Override
    public void checkRead(String item) {
      items.add(item);
    }
  }
}
