package dev.muster.config.application;

import dev.muster.config.NodeCache;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.search.Folders;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Brings the data of an {@link ApplicationIndex} from an earlier state to a later one. */
final class IndexUpdate {
  /**
   * The index's data. It refers to no node of the tree, so it keeps no replaced content in memory.
   *
   * @param itemsRevision the last revision that changed an item
   * @param readsRevision the last revision that changed an {@link ObservedRead}
   * @param ownItems the result of {@code names}
   * @param scanned every name that could be an application
   * @param applications those that are: {@code scanned} without the {@link #libraries}
   */
  record Result(
      long itemsRevision,
      long readsRevision,
      Set<String> registered,
      ApplicationNames names,
      Map<String, List<String>> ownItems,
      ScannedApplications scanned,
      SortedMap<String, IndexedApplication> applications,
      boolean lacksApplications) {}

  /** With more changed items, scanning an application costs less than comparing outlines. */
  private static final int COMPARED_ITEMS_MAX = 64;

  private static final int CACHED_NAMESPACES_MAX = 64;

  /** The services that have instances, by the parent of a namespace's services. */
  private static final NodeCache<Set<String>> REGISTERED =
      new NodeCache<>(CACHED_NAMESPACES_MAX, IndexUpdate::withInstances);

  private final State state;
  private final String namespace;
  private final long itemsRevision;
  private final long readsRevision;
  private final Set<String> registered;
  private final WorkBudget budget = new WorkBudget();

  /** The items that were created, changed or deleted since the earlier state. */
  private final List<String> changed = new ArrayList<>();

  IndexUpdate(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
    itemsRevision = subtreeRevision(state.tree().find(NamespaceNodes.configs(namespace)));
    readsRevision = subtreeRevision(state.tree().find(ObservedRead.path(namespace)));
    Node services = state.tree().find(NamespaceNodes.services(namespace));
    registered = services == null ? Set.of() : REGISTERED.get(services);
  }

  private static Set<String> withInstances(Node services) {
    return services.children().entrySet().stream()
        .filter(at -> at.getValue().children().ceilingKey(NamespaceNodes.FIRST_INSTANCE_ID) != null)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Revisions reveal only later changes to the items, so the earlier data must not be newer. */
  boolean canStartFrom(Result earlier) {
    return earlier.itemsRevision <= itemsRevision;
  }

  /** Returns the new data, or the same object if nothing has changed. Call it once. */
  Result from(@Nullable Result earlier) {
    boolean hasSameReaders =
        earlier != null
            && earlier.readsRevision == readsRevision
            && earlier.registered.equals(registered);
    if (earlier != null && hasSameReaders && earlier.itemsRevision == itemsRevision) {
      return earlier;
    }
    RepositoryLayout layout = RepositoryLayout.of(state, namespace);
    Result base = earlier != null && earlier.names.layout().equals(layout) ? earlier : null;
    findChanges(base);
    ScannedApplications scanned = base == null ? ScannedApplications.EMPTY : base.scanned;
    Set<String> affected = scanned.affectedBy(Footprint.ofItems(changed));
    // The defaults come first, because their profiles help to tell the other files apart.
    scanned = rescan(scanned, LayerName.DEFAULTS, List.of(), affected, layout);
    affected.remove(LayerName.DEFAULTS);
    var names =
        new ApplicationNames(
            layout,
            namingFiles(base, layout),
            base != null && hasSameReaders ? base.names.recorded() : recorded(),
            Objects.requireNonNull(scanned.byName().get(LayerName.DEFAULTS))
                .application()
                .profiles());
    boolean hasSameNames = base != null && base.names.equals(names);
    Map<String, List<String>> ownItems =
        base != null && hasSameNames ? base.ownItems : names.ownItems();

    // After an edit of existing files, which is the usual case, only their readers are visited.
    Set<String> visited = affected;
    boolean lacksApplications = base != null && base.lacksApplications;
    if (!hasSameNames || !hasSameReaders) {
      SortedSet<String> all = new TreeSet<>(names.recorded());
      all.addAll(ownItems.keySet());
      all.remove(LayerName.DEFAULTS);
      lacksApplications = all.size() > EffectiveLimits.APPLICATIONS_MAX;
      while (all.size() > EffectiveLimits.APPLICATIONS_MAX) {
        all.removeLast();
      }
      for (String name : scanned.byName().keySet()) {
        scanned =
            all.contains(name) || name.equals(LayerName.DEFAULTS)
                ? scanned
                : scanned.with(name, null);
      }
      visited = all;
    }
    for (String name : visited) {
      scanned = rescan(scanned, name, ownItems.getOrDefault(name, List.of()), affected, layout);
    }
    PSortedMap<String, IndexedApplication> entries = scanned.byName();
    return new Result(
        itemsRevision,
        readsRevision,
        registered,
        base != null && hasSameNames ? base.names : names,
        ownItems,
        scanned,
        base != null && hasSameNames && scanned == base.scanned
            ? base.applications
            : entries.minusAll(libraries(entries.values(), names.recorded())),
        lacksApplications);
  }

  /** Returns the applications that have registered, or have read their configuration. */
  private Set<String> recorded() {
    Set<String> names = new HashSet<>(registered);
    state
        .tree()
        .children(ObservedRead.path(namespace))
        .forEach((segment, node) -> {
          if (!node.children().isEmpty()) {
            names.add(Segments.decode(segment));
          }
        });
    return names;
  }

  /** Scans an application, unless nothing that its entry depends on has changed. */
  private ScannedApplications rescan(
      ScannedApplications scanned,
      String name,
      List<String> ownItems,
      Set<String> affected,
      RepositoryLayout layout) {
    IndexedApplication old = scanned.byName().get(name);
    Node own = state.tree().children(ObservedRead.path(namespace)).get(Segments.encode(name));
    Node reads = own == null || own.children().isEmpty() ? null : own;
    if (old != null
        && (!affected.contains(name) || hasOnlyNewValues(old))
        && old.application().items().equals(ownItems)
        && old.readsRevision() == subtreeRevision(reads)) {
      return scanned;
    }
    IndexedApplication entry =
        new ApplicationScan(state, namespace, layout, name, budget).run(ownItems, reads);
    return entry.equals(old) ? scanned : scanned.with(name, entry);
  }

  /** Returns whether every change that may affect an entry has kept the item's outline. */
  private boolean hasOnlyNewValues(IndexedApplication entry) {
    if (changed.size() > COMPARED_ITEMS_MAX) {
      return false;
    }
    for (String item : changed) {
      List<Outline> outlines =
          entry.outlines().stream().filter(outline -> outline.item().equals(item)).toList();
      Node node = outlines.isEmpty() ? null : Configs.find(state, namespace, item);
      if (node == null
          ? entry.mayBeAffectedBy(Footprint.ofItems(List.of(item)))
          : outlines.stream()
              .anyMatch(old -> !old.equals(budget.outline(old.isSpring(), item, node)))) {
        return false;
      }
    }
    return entry.footprint() != null;
  }

  private void findChanges(@Nullable Result base) {
    if (base != null && base.itemsRevision == itemsRevision) {
      return;
    }
    Node root = state.tree().find(NamespaceNodes.configs(namespace));
    boolean mayHaveDeletions =
        root == null || findWrites(root, "", base == null ? 0 : base.itemsRevision);
    if (base != null && mayHaveDeletions) {
      // A deleted item leaves no trace in the tree, and matters only if the index knows it.
      Set<String> known = new HashSet<>(base.names.files().keySet());
      for (IndexedApplication entry : base.scanned.byName().values()) {
        known.addAll(entry.application().files());
        known.addAll(entry.unread());
      }
      Folders folders = new Folders(state, namespace);
      known.stream()
          .filter(item -> Configs.asItem(folders.find(item)) == null)
          .forEach(changed::add);
    }
  }

  /** Adds the nodes that were written after a revision. Returns whether any came or went. */
  private boolean findWrites(Node folder, String prefix, long after) {
    boolean hasOtherChildren = folder.stat().childrenRevision() > after;
    for (Map.Entry<String, Node> child : folder.children().entrySet()) {
      Node node = child.getValue();
      if (node.stat().subtreeRevision() > after) {
        String name = prefix + child.getKey();
        if (node.stat().modifiedRevision() > after) {
          changed.add(name);
        }
        hasOtherChildren |= findWrites(node, name + "/", after);
      }
    }
    return hasOtherChildren;
  }

  /** Returns {@link ApplicationNames#files}, which is the same object if it has not changed. */
  private PSortedMap<String, Boolean> namingFiles(@Nullable Result base, RepositoryLayout layout) {
    PSortedMap<String, Boolean> files = base == null ? TreePMap.empty() : base.names.files();
    ClientSpec rules = ClientSpec.of(namespace, LayerName.DEFAULTS, List.of());
    Folders folders = new Folders(state, namespace);
    for (String item : changed) {
      Node node = Configs.asItem(folders.find(item));
      if (node == null) {
        files = files.minus(item);
      } else if (ApplicationNames.mayNameApplication(layout.pathOf(item))) {
        Boolean isData =
            LayerName.extensionOf(item).equals("json")
                && budget.read(rules, item, node).error() != null;
        files = isData.equals(files.get(item)) ? files : files.plus(item, isData);
      }
    }
    return files;
  }

  /**
   * Returns the names that only stand for files which other applications include, import or
   * request, such as {@code db} for {@code db.yaml}. Applications that include each other both
   * stay.
   */
  private static List<String> libraries(Collection<IndexedApplication> all, Set<String> recorded) {
    Map<String, Application> owners = new HashMap<>();
    for (IndexedApplication entry : all) {
      if (!recorded.contains(entry.name())) {
        entry.application().items().forEach(item -> owners.put(item, entry.application()));
      }
    }
    Set<String> borrowed = new HashSet<>();
    for (IndexedApplication entry : all) {
      Application reader = entry.application();
      for (String file : reader.files()) {
        Application owner = owners.get(file);
        if (owner != null
            && owner != reader
            && !file.startsWith(reader.name() + "-")
            && Collections.disjoint(owner.files(), reader.items())) {
          borrowed.add(file);
        }
      }
    }
    return borrowed.stream()
        .map(file -> Objects.requireNonNull(owners.get(file)))
        .filter(owner -> borrowed.containsAll(owner.items()))
        .map(Application::name)
        .toList();
  }

  private static long subtreeRevision(@Nullable Node node) {
    return node == null ? 0 : node.stat().subtreeRevision();
  }
}
