package dev.muster.config.effective;

import static dev.muster.config.effective.EffectiveException.checkLimit;

import dev.muster.config.Namespaces;
import dev.muster.config.effective.EffectiveException.Place;
import dev.muster.config.effective.EffectiveException.Reason;
import dev.muster.config.effective.Layers.Ignored;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the layers of a client's configuration in one state. */
final class LayerSearch {
  private final State state;
  private final Client client;
  private final Viewer viewer;
  private final ParsedItems.Reader reader;
  private final List<String> profiles;
  private final List<Layer> layers = new ArrayList<>();
  private final Set<Ignored> ignored = new LinkedHashSet<>();

  /** The includes being followed, outermost first. */
  private final List<Place> including = new ArrayList<>();

  private long revision;
  private int itemsRead;
  private Extent extent = Extent.NONE;

  private LayerSearch(
      State state, Client client, Viewer viewer, ParsedItems.Reader reader, List<String> profiles) {
    this.state = state;
    this.client = client;
    this.viewer = viewer;
    this.reader = reader;
    this.profiles = profiles;
  }

  /**
   * Returns the layers. A first pass without profiles finds the keys that activate them.
   *
   * @throws EffectiveException if a layer is unreadable, missing, circular or too large
   */
  static Layers find(State state, Client client, Viewer viewer, ParsedItems.Reader reader) {
    Map<String, ParsedItem> parsed = new HashMap<>();
    ParsedItems.Reader once =
        (item, node) -> parsed.computeIfAbsent(item, first -> reader.read(item, node));
    Layers base = new LayerSearch(state, client, viewer, once, List.of()).run();
    return new LayerSearch(
            state, client, viewer, once, ActiveProfiles.of(client.profiles(), base.layers()))
        .run();
  }

  private Layers run() {
    Node namespace = NamespaceNodes.find(state, client.namespace());
    dependOn(namespace == null ? 0 : namespace.stat().modifiedRevision());
    boolean optedIn = namespace != null && Namespaces.hasAppNamedLayers(namespace);
    List<Include> requested = client.items().stream().map(item -> Include.parse(item, 0)).toList();
    List<LayerName> names = LayerName.of(client.apps());

    requested.forEach(item -> include(item, "requested"));
    for (LayerName name : names) {
      addFiles(
          name,
          name.equals(names.get(0)) ? "defaults" : "application",
          optedIn || name.base().equals(LayerName.DEFAULTS));
    }
    for (String profile : profiles) {
      String why = "profile " + profile;
      boolean isExplicit = client.profiles().contains(profile);
      if (isExplicit) {
        requested.forEach(item -> include(item.forProfile(profile), why));
      }
      for (LayerName name : names) {
        addFiles(
            name.forProfile(profile),
            why,
            optedIn || (isExplicit && name.base().equals(LayerName.DEFAULTS)));
      }
    }
    return new Layers(List.copyOf(layers), List.copyOf(ignored), profiles, revision, extent);
  }

  /** Adds the items of one name in every format, then their variants. */
  private void addFiles(LayerName name, String why, boolean isEnabled) {
    Node folder = name.folder().isEmpty() ? root() : lookUp(name.folder());
    if (folder == null) {
      return;
    }
    dependOn(folder.stat().childrenRevision());
    List<String> extensions = name.extensions(client.extensions());
    // A Nacos data ID may have a type instead of an extension.
    boolean mayBeBare =
        name.equals(new LayerName("", client.app()))
            && !name.base().equals(LayerName.DEFAULTS)
            && client.extensions().equals(Client.EXTENSIONS);
    Node bare = mayBeBare ? folder.child(name.base()) : null;
    if (bare != null && isItem(bare) && Content.of(bare).format(name.base()).isStructured()) {
      addIf(isEnabled, name.base(), bare, why);
    }
    for (String extension : extensions) {
      String file = name.base() + "." + extension;
      Node node = folder.child(file);
      if (node != null && isItem(node)) {
        addIf(isEnabled, name.resolve(file), node, why);
      }
    }
    for (Variant variant : variants(folder, name, extensions)) {
      String reason = variant.ignoredFor(client.labels());
      if (reason == null) {
        addIf(isEnabled, variant.item(), variant.node(), variant.why());
      } else {
        ignored.add(Ignored.because(variant.item(), reason));
      }
    }
  }

  /** Returns the variants ordered by their number of conditions, then by name. */
  private List<Variant> variants(Node folder, LayerName name, List<String> extensions) {
    String start = name.base() + "+";
    List<Variant> variants = new ArrayList<>();
    for (Map.Entry<String, Node> child : folder.children().tailMap(start, true).entrySet()) {
      String file = child.getKey();
      if (!file.startsWith(start)) {
        break;
      }
      int dot = file.lastIndexOf('.');
      if (dot > start.length()
          && extensions.contains(file.substring(dot + 1))
          && isItem(child.getValue())) {
        variants.add(Variant.of(name.resolve(file), child.getValue()));
        checkLimit("variants of one item", variants.size(), EffectiveLimits.VARIANTS_MAX);
      }
    }
    variants.sort(
        Comparator.<Variant>comparingInt(variant -> variant.conditions().size())
            .thenComparing(Variant::item));
    return variants;
  }

  private void addIf(boolean isEnabled, String item, Node node, String why) {
    if (isEnabled) {
      viewer.checkRead(item);
      add(item, node, why);
    } else {
      ignored.add(Ignored.untilOptIn(item));
    }
  }

  private void add(String item, Node published, String why) {
    Rollout rollout = Rollouts.find(state, client.namespace(), item);
    Node node = rollout != null && viewer.receives(rollout) ? rollout.content() : published;
    Content content = Content.of(node);
    if (content.isSealed() && !viewer.mayReveal(item)) {
      ignored.add(Ignored.secret(item));
      return;
    }
    checkNotCircular(item);
    ParsedItem parsed = parse(item, node);
    List<Section> sections = activeSections(item, parsed);
    // A canary is a layer even if none of it applies, so that the client can report on it.
    for (Section section :
        sections.isEmpty() && node != published ? List.of(Section.EMPTY) : sections) {
      for (Include include : section.includes()) {
        including.add(new Place(item, include.line()));
        include(
            include, "include of " + item + (include.line() == 0 ? "" : " line " + include.line()));
        including.remove(including.size() - 1);
      }
      String condition = section.condition();
      layers.add(
          new Layer(
              item,
              parsed.indexOf(section),
              node.stat().modifiedRevision(),
              content.type(),
              condition.isEmpty() ? why : condition,
              content.isSealed(),
              node != published,
              section.rank(profiles),
              section.properties()));
      checkLimit("layers", layers.size(), EffectiveLimits.LAYERS_MAX);
    }
  }

  private List<Section> activeSections(String item, ParsedItem parsed) {
    List<Section> active = new ArrayList<>();
    for (Section section : parsed.lowestFirst(profiles)) {
      Activation activation = section.activation();
      if (activation.matches(profiles, client.labels())) {
        active.add(section);
      } else {
        ignored.add(
            Ignored.because(
                item,
                "The document at line %d requires %s."
                    .formatted(activation.line(), activation.describe())));
      }
    }
    return active;
  }

  private void include(Include include, String why) {
    viewer.checkRead(include.item());
    Node node = lookUp(include.item());
    if (node != null && isItem(node)) {
      add(include.item(), node, why);
    } else if (!include.optional()) {
      throw EffectiveException.missing(
          include.item(), including.isEmpty() ? null : including.get(including.size() - 1));
    }
  }

  private void checkNotCircular(String item) {
    List<String> path =
        Stream.concat(including.stream().map(Place::item), Stream.of(item)).toList();
    int first = path.indexOf(item);
    if (first < including.size()) {
      throw EffectiveException.cycle(
          "include", path.subList(first, path.size()), including.subList(first, including.size()));
    }
    checkLimit("nested includes", path.size(), EffectiveLimits.INCLUDE_DEPTH_MAX);
  }

  private ParsedItem parse(String item, Node node) {
    checkLimit("layers", ++itemsRead, EffectiveLimits.LAYERS_MAX);
    checkLimit(
        "bytes of layers", extent.bytes() + node.data().length(), EffectiveLimits.LAYERS_BYTES_MAX);
    ParsedItem parsed = reader.read(item, node);
    if (parsed.fault() != null) {
      throw new EffectiveException(
              Reason.UNREADABLE_LAYER,
              "%s, line %d: %s".formatted(item, parsed.fault().line(), parsed.fault().message()))
          .with("item", item)
          .with("line", parsed.fault().line());
    }
    extent = extent.plus(parsed.extent().named(item));
    checkLimit("properties", extent.properties(), EffectiveLimits.PROPERTIES_MAX);
    checkLimit(
        "characters of keys, values and item names",
        extent.chars(),
        EffectiveLimits.LAYERS_CHARS_MAX);
    return parsed;
  }

  private @Nullable Node root() {
    return state.tree().find(NamespaceNodes.configs(client.namespace()));
  }

  /** Finds a node. A missing one can only appear by a change to the nearest folder's children. */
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
    return node;
  }

  private boolean isItem(Node node) {
    dependOn(node.stat().modifiedRevision());
    return Configs.isItem(node);
  }

  private void dependOn(long other) {
    revision = Math.max(revision, other);
  }
}
