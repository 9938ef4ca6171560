package dev.muster.config.application;

import dev.muster.config.application.Application.Loader;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.search.ActiveProfiles;
import dev.muster.config.effective.search.Folders;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds what one application reads, by running its own layer search.
 *
 * <p>A search reveals profiles and labels: in the documents that it parses, and in the names of the
 * files beside those that it looks for. The scan searches again with each of them, until it finds
 * no new ones.
 */
final class ApplicationScan implements Viewer {
  private final State state;
  private final String namespace;
  private final RepositoryLayout layout;
  private final Folders folders;
  private final String name;
  private final WorkBudget budget;

  private final Set<String> stems = new HashSet<>();
  private final Set<Outline> outlines = new LinkedHashSet<>();
  private final Set<String> files = new TreeSet<>();
  private final Set<String> absentFiles = new TreeSet<>();
  private final SortedSet<String> profiles = new TreeSet<>();
  private final Set<SortedMap<String, String>> labelSets = new LinkedHashSet<>();
  private ProfileParents parents = ProfileParents.NONE;
  private boolean hasFailed;
  private boolean hasSecret;

  ApplicationScan(
      State state, String namespace, RepositoryLayout layout, String name, WorkBudget budget) {
    this.state = state;
    this.namespace = namespace;
    this.layout = layout;
    this.folders = new Folders(state, namespace);
    this.name = name;
    this.budget = budget;
  }

  /** Scans the application, given the items that are named after it. */
  IndexedApplication run(List<String> ownItems) {
    Collection<Node> reads = ObservedRead.nodesOf(state, namespace, name);
    List<ClientSpec> requests = new ArrayList<>();
    Set<String> readDirectly = new HashSet<>();
    for (Node node : reads) {
      ObservedRead read = ObservedRead.decode(namespace, node);
      if (read instanceof ObservedRead.Effective effective) {
        requests.add(effective.client());
        profiles.addAll(effective.client().profiles());
      } else if (read instanceof ObservedRead.Item item) {
        readDirectly.add(item.name());
      }
    }
    ClientSpec plain = ClientSpec.of(namespace, name, List.of());
    ownItems.forEach(item -> addOwn(plain, item));

    Loader loader;
    if (!requests.isEmpty()) {
      boolean isSpring = requests.stream().anyMatch(client -> client.configServer() != null);
      loader = isSpring ? Loader.SPRING : Loader.MUSTER;
      searchAll(requests);
      // Any client can read under this name without its files, which must not end their checks.
      if (!ownItems.isEmpty() && Collections.disjoint(files, ownItems)) {
        requests.add(isSpring ? plain.throughConfigServer() : plain);
        searchAll(requests);
      }
    } else if (!readDirectly.isEmpty() && readDirectly.containsAll(ownItems)) {
      loader = Loader.ITEMS;
    } else if (looksLikeSpring(plain, ownItems)) {
      loader = Loader.SPRING;
      requests.add(plain.throughConfigServer());
      searchAll(requests);
    } else {
      loader = Loader.UNKNOWN;
      requests.add(plain);
      searchAll(List.of(plain, plain.throughConfigServer()));
    }
    stems.addAll(readDirectly);
    readDirectly.stream().filter(item -> find(item) != null).forEach(files::add);

    profiles.remove(ActiveProfiles.DEFAULT);
    return new IndexedApplication(
        new Application(
            name,
            List.copyOf(profiles),
            ownItems,
            List.copyOf(files),
            List.copyOf(absentFiles),
            loader),
        List.copyOf(requests),
        parents,
        List.copyOf(labelSets),
        hasFailed || outlines.stream().anyMatch(Outline::dependsOnValues)
            ? List.of()
            : List.copyOf(outlines),
        !reads.isEmpty(),
        hasSecret,
        budget.hasRefused()
            ? Set.of(IndexedApplication.ANY_ITEM)
            : ReaderIndex.stems(stems.stream()));
  }

  private void addOwn(ClientSpec client, String item) {
    Node node = Objects.requireNonNull(find(item));
    LayerName layer = Objects.requireNonNull(LayerName.parse(item));
    stems.add(item);
    addFile(item, node, layer.profileAfter(LayerName.DEFAULTS) == null ? name : LayerName.DEFAULTS);
    if (budget.trySearch()) {
      examine(client, item, node);
    }
  }

  /** Returns whether the files have Spring's keys, and Spring could read one of the own items. */
  private boolean looksLikeSpring(ClientSpec plain, List<String> ownItems) {
    search(plain);
    files.clear();
    absentFiles.clear();
    return outlines.stream().anyMatch(Outline::hasSpringKey)
        && (ownItems.isEmpty() || ownItems.stream().anyMatch(LayerName::isSpring));
  }

  private void searchAll(List<ClientSpec> requests) {
    Set<ClientSpec> searched = new HashSet<>();
    for (int before = -1; before < searched.size(); ) {
      before = searched.size();
      for (ClientSpec unlabelled : IndexedApplication.clients(requests, profiles)) {
        for (ClientSpec client : IndexedApplication.labelled(unlabelled, labelSets)) {
          if (searched.add(client) && !search(client)) {
            return;
          }
        }
      }
    }
  }

  /** Returns false if no budget is left. */
  private boolean search(ClientSpec client) {
    if (!budget.trySearch()) {
      return false;
    }
    try {
      LayerSearch.find(
          state,
          client,
          this,
          (item, node) -> {
            files.add(item);
            hasSecret |= Content.of(node).isEncrypted();
            Outline outline = examine(client, item, node);
            if (client.profiles().isEmpty()
                && client.labels().isEmpty()
                && client.configServer() == null) {
              parents = parents.overriddenBy(outline.parents());
            }
            return budget.read(client, item, node);
          });
    } catch (EffectiveException broken) {
      // Only a write to what the search has looked for until now can repair the configuration.
      hasFailed = true;
    }
    return true;
  }

  private Outline examine(ClientSpec client, String item, Node node) {
    Outline outline = budget.outline(client.configServer() != null, item, node);
    if (outlines.add(outline)) {
      profiles.addAll(outline.profiles());
      labelSets.addAll(outline.labelSets());
    }
    return outline;
  }

  @Override
  public boolean mayReveal(String item) {
    return true; // The budget's reader treats a secret as empty.
  }

  @Override
  public void checkRead(String item) {
    stems.add(item);
    if (find(item) == null) {
      absentFiles.add(item);
    }
  }

  /** Adds the profiles and labels in the names of the files that have this stem. */
  @Override
  public void lookedFor(String stem) {
    // A file such as till-gateway.yml may belong to another application, so the own items count.
    if (!stems.add(stem)
        || (layout.pathOf(stem).equals(name) && !name.equals(LayerName.DEFAULTS))) {
      return;
    }
    String prefix = stem.substring(0, stem.lastIndexOf('/') + 1);
    String base = stem.substring(prefix.length());
    Node folder = folders.find(prefix);
    if (folder != null) {
      // The separators '+' and '-' sort before '.'.
      folder
          .children()
          .subMap(base + "+", base + ".")
          .forEach((file, node) -> addFile(prefix + file, node, base));
    }
  }

  private void addFile(String item, Node node, String base) {
    LayerName layer = LayerName.parse(item);
    String profile = layer == null || !Configs.isItem(node) ? null : layer.profileAfter(base);
    if (profile != null) {
      if (!profile.isEmpty()) {
        profiles.add(profile);
      }
      addLabels(Variant.of(item, node).conditions());
    }
  }

  private void addLabels(SortedMap<String, String> labels) {
    if (!labels.isEmpty()) {
      labelSets.add(labels);
    }
  }

  private @Nullable Node find(String item) {
    return Configs.asItem(folders.find(item));
  }
}
