package dev.muster.config.effective.search;

import static dev.muster.config.effective.layer.EffectiveException.checkLimit;

import dev.muster.config.NamespaceAttributes;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Layers.Ignored;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.parse.Activation;
import dev.muster.config.effective.parse.Include;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.label.LabelView;
import dev.muster.config.rollout.CanaryView;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the layers of a client's configuration in one state. */
public final class LayerSearch {
  private final State state;
  private final ClientSpec client;
  private final Viewer viewer;
  private final LayerLoader loader;
  private final List<String> profiles;
  private final List<Layer> layers = new ArrayList<>();

  /** The includes being followed, outermost first. */
  private final List<ItemLine> including = new ArrayList<>();

  private long revision;

  private LayerSearch(
      State state,
      ClientSpec client,
      Viewer viewer,
      ParsedItemCache.Reader reader,
      List<String> profiles) {
    this.state = state;
    this.client = client;
    this.viewer = viewer;
    this.loader = new LayerLoader(state, client.namespace(), viewer, reader);
    this.profiles = profiles;
  }

  /**
   * Returns the layers. A first pass without profiles finds the keys that activate them.
   *
   * @throws EffectiveException if a layer is unreadable, missing, circular or too large
   */
  public static Layers find(
      State stored, ClientSpec client, Viewer viewer, ParsedItemCache.Reader reader) {
    State state =
        CanaryView.withWithdrawals(
            LabelView.of(stored, client.namespace()), client.namespace(), viewer.client());
    State view = CanaryView.of(state, client.namespace(), viewer::receives);
    Layers layers = search(view, client, viewer, reader);
    return view == state ? layers : withRemovedCanaries(layers, state, client, viewer, reader);
  }

  /**
   * Adds an empty layer for each item that a rollout takes away from the client, so that the client
   * counts as a canary and can report on it.
   */
  private static Layers withRemovedCanaries(
      Layers found, State state, ClientSpec client, Viewer viewer, ParsedItemCache.Reader reader) {
    Set<String> removed = new TreeSet<>();
    try {
      search(state, client, new WithoutChanges(removed, viewer), reader);
    } catch (EffectiveException broken) {
      // The rollout may be the fix. The items that were read until the error still count.
    }
    removed.forEach(viewer::lookedFor);
    removed.removeAll(found.revisions().keySet());
    found.withheld().forEach(removed::remove);
    List<Layer> layers = new ArrayList<>();
    for (String item : removed) {
      Rollout rollout = Rollouts.find(state, client.namespace(), item);
      if (rollout != null && rollout.isWholeChange() && viewer.receives(rollout)) {
        viewer.checkRead(item);
        layers.add(Layer.removed(item, rollout.revision()));
      }
    }
    layers.addAll(found.layers());
    return new Layers(layers, found.ignored(), found.profiles(), found.revision(), found.size());
  }

  /**
   * Collects the items that a canary would read outside the rollouts of whole changes, without
   * decrypting any. Its layers also depend on the files that this search looks for in vain.
   */
  private record WithoutChanges(Set<String> names, Viewer canary) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return false;
    }

    @Override
    public void checkRead(String item) {
      names.add(item);
    }

    @Override
    public void lookedFor(String stem) {
      canary.lookedFor(stem);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return !rollout.isWholeChange() && canary.receives(rollout);
    }

    @Override
    public @Nullable String client() {
      return canary.client();
    }
  }

  private static Layers search(
      State state, ClientSpec client, Viewer viewer, ParsedItemCache.Reader reader) {
    if (client.configServer() != null) {
      return SpringSearch.find(state, client, client.configServer(), viewer, reader);
    }
    Map<String, ParsedItem> parsed = new HashMap<>();
    ParsedItemCache.Reader memoizing =
        (item, node) -> parsed.computeIfAbsent(item, first -> reader.read(item, node));
    Layers base = new LayerSearch(state, client, viewer, memoizing, List.of()).run();
    List<String> profiles =
        ActiveProfiles.of(
            client.profiles(),
            base.layers().stream().filter(layer -> layer.envText() == null).toList());
    return profiles.isEmpty()
        ? base
        : new LayerSearch(state, client, viewer, memoizing, profiles).run();
  }

  private Layers run() {
    Node namespace = NamespaceNodes.find(state, client.namespace());
    dependOn(namespace == null ? 0 : namespace.stat().modifiedRevision());
    boolean optedIn = namespace != null && NamespaceAttributes.hasAppNamedLayers(namespace);
    List<Include> requested = client.items().stream().map(item -> Include.parse(item, 0)).toList();
    Node layout = lookUp(RepositoryLayout.ITEM);
    dependOn(layout == null ? 0 : layout.stat().modifiedRevision());
    List<LayerName> inRepository = LayerName.of(client.apps());
    List<LayerName> names =
        RepositoryLayout.of(state, client.namespace()).prefixes(client).stream()
            .flatMap(prefix -> inRepository.stream().map(name -> name.below(prefix)))
            .toList();

    requested.forEach(item -> viewer.lookedFor(item.stem()));
    names.forEach(name -> viewer.lookedFor(name.resolve(name.base())));
    requested.forEach(item -> include(item, "requested"));
    for (LayerName name : names) {
      addFiles(
          name,
          name.equals(names.get(0)) ? "defaults" : "application",
          optedIn || name.base().equals(LayerName.DEFAULTS));
    }
    for (String profile : profiles) {
      String reason = "profile " + profile;
      boolean isExplicit = client.profiles().contains(profile);
      if (isExplicit) {
        requested.forEach(item -> include(item.forProfile(profile), reason));
      }
      for (LayerName name : names) {
        addFiles(
            name.forProfile(profile),
            reason,
            optedIn || (isExplicit && name.base().equals(LayerName.DEFAULTS)));
      }
    }
    client.envFiles().forEach(this::addEnvFile);
    return loader.result(layers, profiles, revision);
  }

  private void addEnvFile(String item) {
    viewer.checkRead(item);
    Node node = lookUp(item);
    if (node == null || !isItem(node)) {
      throw new EffectiveException(
              ErrorCode.UNKNOWN_ITEM,
              "The env file '%s' is not an item of namespace '%s'."
                  .formatted(item, client.namespace()))
          .with("item", item);
    }
    LayerLoader.LoadedItem loaded = loader.load(item, node, List.of());
    if (loaded != null) {
      addLayer(loaded.layer(loaded.parsed().sections().get(0), "env file", -1));
    }
  }

  /** Adds the items of one name in every format, then their variants. */
  private void addFiles(LayerName name, String reason, boolean isEnabled) {
    Node folder = name.folder().isEmpty() ? root() : lookUp(name.folder());
    if (folder == null) {
      return;
    }
    viewer.listed(name.folder());
    dependOn(folder.stat().childrenRevision());
    List<String> extensions = name.extensions(client.extensions());
    // A Nacos data ID may be the bare application name, with only a content type for its format.
    boolean mayBeBare =
        name.equals(new LayerName("", client.app()))
            && !name.base().equals(LayerName.DEFAULTS)
            && client.extensions().equals(ClientSpec.EXTENSIONS);
    Node bare = mayBeBare ? folder.child(name.base()) : null;
    if (bare != null && isItem(bare) && Content.of(bare).format(name.base()).isStructured()) {
      addIf(isEnabled, name.base(), bare, reason);
    }
    for (String file : name.filesIn(folder, extensions)) {
      Node node = folder.child(file);
      if (node != null && isItem(node)) {
        addIf(isEnabled, name.resolve(file), node, reason);
      }
    }
    for (String file : name.namesakesIn(folder, '.')) {
      String misspelling = LayerName.misspelling(name.resolve(file));
      if (misspelling != null
          && file.lastIndexOf('.') == name.base().length()
          && !client.envFiles().contains(name.resolve(file))) {
        loader.ignore(Ignored.because(name.resolve(file), misspelling));
      }
    }
    for (Variant variant : Variant.find(folder, name, extensions, this::isItem)) {
      String mismatch = variant.mismatchReason(client.labels());
      if (mismatch == null) {
        addIf(isEnabled, variant.item(), variant.node(), variant.describe());
      } else {
        loader.ignore(Ignored.because(variant.item(), mismatch));
      }
    }
  }

  private void addIf(boolean isEnabled, String item, Node node, String reason) {
    if (isEnabled) {
      viewer.checkRead(item);
      add(item, node, reason);
    } else {
      loader.ignore(Ignored.untilOptIn(item));
    }
  }

  private void add(String item, Node published, String reason) {
    if (client.envFiles().contains(item)) {
      return; // It is added last, and only as an env file.
    }
    LayerLoader.LoadedItem loaded = loader.load(item, published, including);
    if (loaded == null) {
      return;
    }
    List<Section> sections = activeSections(item, loaded.parsed());
    if (sections.isEmpty()) {
      addLayer(loaded.inactiveLayer());
    }
    for (Section section : sections) {
      for (Include include : section.includes()) {
        including.add(new ItemLine(item, include.line()));
        include(
            include, "include of " + item + (include.line() == 0 ? "" : " line " + include.line()));
        including.remove(including.size() - 1);
      }
      String condition = section.condition();
      addLayer(
          loaded.layer(section, condition.isEmpty() ? reason : condition, section.rank(profiles)));
    }
  }

  private void addLayer(Layer layer) {
    layers.add(layer);
    checkLimit("layers", layers.size(), EffectiveLimits.LAYERS_MAX);
  }

  private List<Section> activeSections(String item, ParsedItem parsed) {
    List<Section> active = new ArrayList<>();
    for (Section section : parsed.lowestFirst(profiles)) {
      Activation activation = section.activation();
      if (activation.matches(profiles, client.labels())) {
        active.add(section);
      } else {
        loader.ignore(
            Ignored.because(
                item,
                "The document at line %d requires %s."
                    .formatted(activation.line(), activation.describe())));
      }
    }
    return active;
  }

  private void include(Include include, String reason) {
    viewer.checkRead(include.item());
    Node node = lookUp(include.item());
    if (node != null && isItem(node)) {
      add(include.item(), node, reason);
    } else if (!include.optional()) {
      throw EffectiveException.missing(
          include.item(), including.isEmpty() ? null : including.get(including.size() - 1));
    }
  }

  private @Nullable Node root() {
    return state.tree().find(NamespaceNodes.configs(client.namespace()));
  }

  /**
   * Finds a node. A missing node can only appear through a change to the nearest folder's children,
   * so the result depends on those.
   */
  private @Nullable Node lookUp(String name) {
    Node node = root();
    for (String segment : name.split("/", -1)) {
      if (node == null) {
        break;
      }
      Node child = node.child(segment);
      dependOn(child == null ? node.stat().childrenRevision() : child.stat().createdRevision());
      node = child;
    }
    if (node == null) {
      viewer.listed(name);
    }
    return node;
  }

  private boolean isItem(Node node) {
    dependOn(node.stat().modifiedRevision());
    return Configs.isItem(node);
  }

  private void dependOn(long dependencyRevision) {
    revision = Math.max(revision, dependencyRevision);
  }
}
