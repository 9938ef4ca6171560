package dev.muster.config.application;

import static java.util.function.Predicate.not;

import dev.muster.config.ChangedChildren;
import dev.muster.config.NodeCache;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Brings the data of an {@link ApplicationIndex} from one state to another, which may be older or
 * newer. It scans only the applications that the differences concern. Single-use.
 */
final class IndexUpdate {
  /** The parts of a state that an index follows from. */
  record Inputs(@Nullable Node items, @Nullable Node reads, Set<String> registered) {
    private static final Inputs NONE = new Inputs(null, null, Set.of());

    /** Compares the nodes by identity, because their {@code equals} walks the subtree. */
    private boolean isSameAs(Inputs other) {
      return items == other.items && reads == other.reads && registered.equals(other.registered);
    }
  }

  /**
   * The index's data.
   *
   * @param scanned every name that could be an application, and the defaults
   * @param withSecrets those of them that read a secret
   * @param bytes an estimate of the memory of {@code scanned}
   */
  record Result(
      Inputs inputs,
      ApplicationNames names,
      PSortedMap<String, IndexedApplication> scanned,
      ReaderIndex<String> readers,
      PSortedSet<String> withSecrets,
      boolean lacksApplications,
      int bytes) {
    /** Returns data that lacks every application, so that an update assigns all files. */
    private static Result empty(RepositoryLayout layout) {
      var names = ApplicationNames.empty(layout);
      return new Result(
          Inputs.NONE, names, TreePMap.empty(), ReaderIndex.empty(), TreePSet.empty(), true, 0);
    }
  }

  private static final int CACHED_NAMESPACES_MAX = 64;

  /** The services that have instances, by the parent of a namespace's services. */
  private static final NodeCache<Set<String>> REGISTERED =
      new NodeCache<>(CACHED_NAMESPACES_MAX, IndexUpdate::withInstances);

  private final State state;
  private final String namespace;
  private final Result base;
  private final WorkBudget budget = new WorkBudget();

  /** The applications that must be scanned again, even if they keep their own items. */
  private final NavigableSet<String> stale = new TreeSet<>();

  /** The stems and recorded names that have come or gone, or whose files have. */
  private final Set<String> changedStems = new HashSet<>();

  private ApplicationNames names;
  private PSortedMap<String, IndexedApplication> scanned;
  private ReaderIndex<String> readers;
  private PSortedSet<String> withSecrets;
  private int bytes;

  private IndexUpdate(State state, String namespace, Result base) {
    this.state = state;
    this.namespace = namespace;
    this.base = base;
    this.names = base.names;
    this.scanned = base.scanned;
    this.readers = base.readers;
    this.withSecrets = base.withSecrets;
    this.bytes = base.bytes;
  }

  /** Returns the data of a state, which is the other state's object if nothing differs. */
  static Result of(State state, String namespace, @Nullable Result other) {
    Node services = state.tree().find(NamespaceNodes.services(namespace));
    var inputs =
        new Inputs(
            state.tree().find(NamespaceNodes.configs(namespace)),
            state.tree().find(ObservedRead.path(namespace)),
            services == null ? Set.of() : REGISTERED.get(services));
    if (other != null && other.inputs.isSameAs(inputs)) {
      return other;
    }
    RepositoryLayout layout = RepositoryLayout.of(state, namespace);
    Result base =
        other != null && other.names.layout().equals(layout) ? other : Result.empty(layout);
    return new IndexUpdate(state, namespace, base).to(inputs);
  }

  private static Set<String> withInstances(Node services) {
    return services.children().entrySet().stream()
        .filter(at -> at.getValue().children().ceilingKey(NamespaceNodes.FIRST_INSTANCE_ID) != null)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private Result to(Inputs inputs) {
    ItemWrite.between(base.inputs.items, inputs.items, Integer.MAX_VALUE).forEach(this::follow);
    followRecords(base.inputs, inputs);
    readers.dependingOn(IndexedApplication.ANY_ITEM).forEach(stale::add);

    // The defaults come first, because their profiles help to tell the other files apart.
    if (stale.remove(LayerName.DEFAULTS) || scanned.isEmpty()) {
      scan(LayerName.DEFAULTS, List.of());
      names = names.withSharedProfiles(entry(LayerName.DEFAULTS).application().profiles());
    }
    NavigableMap<String, List<String>> assigned = new TreeMap<>();
    boolean lacksApplications = assignFiles(assigned);
    assigned.forEach((name, items) -> {
      if (!scanned.containsKey(name) || !entry(name).application().items().equals(items)) {
        stale.add(name);
      }
    });
    for (String name : stale) {
      List<String> items = assigned.get(name);
      scan(name, items == null ? entry(name).application().items() : items);
    }
    return new Result(inputs, names, scanned, readers, withSecrets, lacksApplications, bytes);
  }

  /** Notes the readers that a write affects, and whether it may change a file's application. */
  private void follow(ItemWrite write) {
    String item = write.item();
    Node node = write.after();
    readers
        .dependingOn(item)
        .filter(not(stale::contains))
        .filter(name -> node == null || !hasOnlyNewValues(entry(name), item, node))
        .forEach(stale::add);
    String stem = names.stemOf(item);
    if (stem != null) {
      Boolean isData = node == null ? null : isData(item, node);
      if (!Objects.equals(isData, names.filesOf(stem).get(item))) {
        names = names.withFile(stem, item, isData);
        changedStems.add(stem);
      }
    }
  }

  /**
   * Returns whether an application has parsed an item, and its new version has the same outline.
   */
  private boolean hasOnlyNewValues(IndexedApplication entry, String item, Node node) {
    List<Outline> outlines =
        entry.outlines().stream().filter(outline -> outline.item().equals(item)).toList();
    return !outlines.isEmpty()
        && outlines.stream()
            .allMatch(old -> old.equals(budget.outline(old.isSpring(), item, node)));
  }

  private boolean isData(String item, Node node) {
    ClientSpec rules = ClientSpec.of(namespace, LayerName.DEFAULTS, List.of());
    return LayerName.extensionOf(item).equals("json")
        && budget.read(rules, item, node).error() != null;
  }

  /** Notes the applications whose reads differ, and those that have come or gone as services. */
  private void followRecords(Inputs before, Inputs after) {
    Set<String> changed = new HashSet<>();
    ChangedChildren.between(children(before.reads), children(after.reads))
        .forEach(segment -> changed.add(Segments.decode(segment)));
    changed.stream().filter(scanned::containsKey).forEach(stale::add);
    if (!before.registered.equals(after.registered)) {
      before.registered.stream().filter(not(after.registered::contains)).forEach(changed::add);
      after.registered.stream().filter(not(before.registered::contains)).forEach(changed::add);
    }
    for (String name : changed) {
      boolean isRecorded =
          after.registered.contains(name)
              || !ObservedRead.nodesOf(state, namespace, name).isEmpty();
      if (isRecorded != names.recorded().contains(name)) {
        names = names.withRecorded(name, isRecorded);
        changedStems.add(name);
      }
    }
  }

  private static Map<String, Node> children(@Nullable Node node) {
    return node == null ? Map.of() : node.children();
  }

  /**
   * Adds the applications whose own items may have changed, and removes the entries of the names
   * that are no applications any more. Returns whether the limit has left any application out.
   */
  private boolean assignFiles(NavigableMap<String, List<String>> assigned) {
    Set<String> earlier = new HashSet<>();
    boolean concernsAll =
        base.lacksApplications || !names.sharedProfiles().equals(base.names.sharedProfiles());
    for (String family : concernsAll ? Set.<String>of() : changedFamilies()) {
      earlier.addAll(base.names.applicationsOf(family).keySet());
      assigned.putAll(names.applicationsOf(family));
    }
    if (concernsAll || scanned.size() + assigned.size() > EffectiveLimits.APPLICATIONS_MAX) {
      earlier.addAll(scanned.minus(LayerName.DEFAULTS).keySet());
      assigned.putAll(names.applications());
    }
    boolean lacksApplications = assigned.size() > EffectiveLimits.APPLICATIONS_MAX;
    while (assigned.size() > EffectiveLimits.APPLICATIONS_MAX) {
      assigned.pollLastEntry();
    }
    earlier.stream().filter(not(assigned::containsKey)).forEach(this::remove);
    return lacksApplications;
  }

  /** Of a stem's families before and after, the one with the shorter name contains the other. */
  private Set<String> changedFamilies() {
    return changedStems.stream()
        .map(stem -> Collections.min(List.of(base.names.familyOf(stem), names.familyOf(stem))))
        .collect(Collectors.toSet());
  }

  private void scan(String name, List<String> ownItems) {
    IndexedApplication entry =
        new ApplicationScan(state, namespace, names.layout(), name, budget).run(ownItems);
    IndexedApplication old = scanned.get(name);
    if (!entry.equals(old)) {
      scanned = scanned.plus(name, entry);
      readers = readers.with(name, entry.stems());
      withSecrets = entry.hasSecret() ? withSecrets.plus(name) : withSecrets.minus(name);
      bytes += entry.bytes() - (old == null ? 0 : old.bytes());
    }
  }

  private void remove(String name) {
    bytes -= entry(name).bytes();
    scanned = scanned.minus(name);
    readers = readers.with(name, Set.of());
    withSecrets = withSecrets.minus(name);
    stale.remove(name);
  }

  private IndexedApplication entry(String name) {
    return Objects.requireNonNull(scanned.get(name));
  }
}
