package dev.muster.config.effective.search;

import static dev.muster.config.effective.layer.EffectiveException.checkLimit;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigServerRules;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.config.effective.parse.Include;
import dev.muster.config.effective.parse.ListProperty;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.effective.search.LayerLoader.LoadedItem;
import dev.muster.config.item.Configs;
import dev.muster.error.ErrorCode;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a client's layers as Spring Cloud Config Server does, which runs Spring Boot's config data
 * processing on the repository.
 *
 * <p>Documents form a tree by their imports. It is expanded twice, before and after the profiles
 * are known, always from the highest document down. A file is loaded only where it is first found.
 */
final class SpringSearch {

  private static final List<String> EXTENSIONS = LayerName.SPRING_EXTENSIONS;

  /** Locations such as {@code file:} or {@code vault://} are outside the repository. */
  private static final Pattern ABSOLUTE = Pattern.compile("/|[a-zA-Z][a-zA-Z0-9*]*:");

  private final ClientSpec client;
  private final Viewer viewer;
  private final Folders folders;
  private final LayerLoader loader;
  private final List<String> searchFolders;
  private final List<String> baseNames;
  private final Source root = new Source(null, Section.EMPTY, List.of(), "", false);
  private final Set<String> loaded = new HashSet<>();
  private int documentCount;
  private int locationCount;
  private int importedFolders;

  /** The active profiles; empty during the first expansion. */
  private List<String> profiles = List.of();

  /**
   * A document and the documents that it imports or includes. All lists are ordered highest
   * precedence first.
   */
  private static final class Source {
    final @Nullable LoadedItem item;
    final Section section;
    final List<ItemLine> including;
    final String reason;
    boolean isProfileSpecific;
    boolean hasIncluded;
    @Nullable List<String> expandedFor;
    final List<Source> importedWithProfiles = new ArrayList<>();
    final List<Source> imported = new ArrayList<>();
    final List<Source> included = new ArrayList<>();

    Source(
        @Nullable LoadedItem item,
        Section section,
        List<ItemLine> including,
        String reason,
        boolean isProfileSpecific) {
      this.reason = reason;
      this.item = item;
      this.section = section;
      this.including = including;
      this.isProfileSpecific = isProfileSpecific;
    }

    void addLowestFirst(List<Source> into) {
      List<Source> above = new ArrayList<>(importedWithProfiles);
      above.addAll(imported);
      for (int i = included.size() - 1; i >= 0; i--) {
        included.get(i).addLowestFirst(into);
      }
      into.add(this);
      for (int i = above.size() - 1; i >= 0; i--) {
        above.get(i).addLowestFirst(into);
      }
    }
  }

  private record File(String item, Node node, String reason, boolean isProfileSpecific) {}

  private SpringSearch(
      ClientSpec client,
      Viewer viewer,
      Folders folders,
      LayerLoader loader,
      List<String> searchFolders) {
    this.client = client;
    this.viewer = viewer;
    this.folders = folders;
    this.loader = loader;
    this.searchFolders = searchFolders;
    baseNames =
        Stream.concat(Stream.of(LayerName.DEFAULTS), client.apps().stream()).distinct().toList();
  }

  /**
   * Returns the layers, with their {@code {cipher}} values still encrypted. Like a commit, their
   * revision changes with any item of the namespace.
   *
   * @throws EffectiveException if a layer is unreadable, missing, circular or too large
   */
  static Layers find(
      State state,
      ClientSpec client,
      ConfigServerRules rules,
      Viewer viewer,
      ParsedItemCache.Reader reader) {
    var folders = new Folders(state, client.namespace());
    var loader = new LayerLoader(state, client.namespace(), viewer, reader);
    List<Layer> layers = new ArrayList<>();
    Set<String> profiles = new LinkedHashSet<>();
    // Config Server loads each repository by itself, so one cannot activate profiles in another.
    for (String repository : RepositoryLayout.of(state, client.namespace()).prefixes(client)) {
      var search =
          new SpringSearch(
              client, viewer, folders, loader, folders.search(repository, rules.searchPaths()));
      // A folder that does not exist yet is not searched, but would be.
      rules.searchPaths().forEach(path -> search.lookedFor(repository + path + "/"));
      search.expand(search.root, 0);
      search.profiles = ActiveProfiles.ofConfigServer(client.profiles(), search.layers());
      search.expand(search.root, 0);
      layers.addAll(search.layers());
      profiles.addAll(search.profiles);
    }
    long revision = state.tree().subtreeRevision(NamespaceNodes.configs(client.namespace()));
    return loader.result(layers, List.copyOf(profiles), revision);
  }

  /** Returns the active documents and the items without one, lowest precedence first. */
  private List<Layer> layers() {
    List<Layer> layers = new ArrayList<>();
    List<Source> sources = new ArrayList<>();
    root.addLowestFirst(sources);
    Set<String> listed = new HashSet<>();
    for (Source source : sources) {
      if (source.item != null && isActive(source)) {
        listed.add(source.item.item());
      }
    }
    for (Source source : sources) {
      if (source.item != null && isActive(source)) {
        layers.add(source.item.layer(source.section, source.reason, -1));
      } else if (source.item != null && listed.add(source.item.item())) {
        layers.add(source.item.inactiveLayer());
      }
    }
    return layers;
  }

  private boolean isActive(Source source) {
    Section section = source.section;
    return section.activation().matches(profiles, client.labels())
        && (section.prefix().isEmpty() || section.rank(profiles) >= 0);
  }

  private void expand(Source source, int depth) {
    if (profiles.equals(source.expandedFor) || !isActive(source)) {
      return;
    }
    source.expandedFor = profiles;
    checkLimit("nested imports and includes", depth, EffectiveLimits.INCLUDE_DEPTH_MAX);
    source.imported.forEach(child -> expand(child, depth + 1));
    List<Source> added =
        load(source.item == null ? resolve(searchFolders) : imports(source, source.item));
    if (profiles.isEmpty()) {
      source.imported.addAll(added);
    } else {
      source.imported.forEach(child -> liftProfileSpecific(child, source.importedWithProfiles));
      source.importedWithProfiles.addAll(added);
    }
    added.forEach(child -> expand(child, depth + 1));
    if (source.item != null && !source.hasIncluded) {
      source.hasIncluded = true;
      for (Include include : source.section.includes()) {
        include(source, new ItemLine(source.item.item(), include.line()), include);
      }
    }
    source.included.forEach(child -> expand(child, depth + 1));
  }

  /** Spring Boot raises the profile-specific imports of a document by one level of the tree. */
  private static void liftProfileSpecific(Source from, List<Source> to) {
    List<Source> lifted =
        from.importedWithProfiles.stream().filter(child -> child.isProfileSpecific).toList();
    from.importedWithProfiles.removeAll(lifted);
    lifted.forEach(child -> child.isProfileSpecific = false);
    to.addAll(lifted);
  }

  /** Loads the files that are new, and returns their documents, highest first. */
  private List<Source> load(List<File> lowestFirst) {
    List<Source> sources = new ArrayList<>();
    for (int i = lowestFirst.size() - 1; i >= 0; i--) {
      File file = lowestFirst.get(i);
      if (loaded.add(file.item())) {
        viewer.checkRead(file.item());
        sources.addAll(documents(file, List.of()));
      }
    }
    return sources;
  }

  private List<Source> documents(File file, List<ItemLine> including) {
    LoadedItem item = loader.load(file.item(), file.node(), including);
    List<Source> sources = new ArrayList<>();
    if (item != null) {
      for (Section section : item.parsed().sections()) {
        String condition = including.isEmpty() ? section.condition() : "";
        String reason = condition.isEmpty() ? file.reason() : condition;
        sources.add(0, new Source(item, section, including, reason, file.isProfileSpecific()));
        checkLimit("documents", ++documentCount, EffectiveLimits.SPRING_DOCUMENTS_MAX);
      }
    }
    return sources;
  }

  private void include(Source source, ItemLine origin, Include include) {
    viewer.checkRead(include.item());
    Node node = Configs.asItem(folders.find(include.item()));
    if (node != null) {
      List<ItemLine> including =
          Stream.concat(source.including.stream(), Stream.of(origin)).toList();
      source.included.addAll(
          0, documents(new File(include.item(), node, Layer.INCLUDED, false), including));
    } else if (!include.optional()) {
      throw EffectiveException.missing(include.item(), origin);
    }
  }

  /** Returns the files that a document imports. As in Config Server, missing ones are no error. */
  private List<File> imports(Source source, LoadedItem item) {
    Map<String, Property> properties = source.section.properties();
    List<String> keys = ListProperty.keys(properties, Section.SPRING_IMPORT);
    List<File> files = new ArrayList<>();
    for (String key : keys) {
      Property property = Objects.requireNonNull(properties.get(key));
      for (String group : ListProperty.split(resolvePlaceholders(property.value()))) {
        files.addAll(resolve(locations(group, new ItemLine(item.item(), property.line()))));
      }
    }
    return files;
  }

  private String resolvePlaceholders(String text) {
    if (!text.contains("${")) {
      return text;
    }
    String active = String.join(",", client.profiles());
    return new SpringEnvironment(layers(), Map.of("spring.profiles.active", active)).resolve(text);
  }

  /** Returns the folder prefixes and item names that an import stands for. */
  private List<String> locations(String group, ItemLine origin) {
    List<String> found = new ArrayList<>();
    for (String written : group.split(";", -1)) {
      checkLimit("imports", ++locationCount, EffectiveLimits.SPRING_DOCUMENTS_MAX);
      String location = written.strip().replaceFirst("^optional:", "");
      if (location.isEmpty() || ABSOLUTE.matcher(location).lookingAt()) {
        continue;
      }
      String path = origin.item().substring(0, origin.item().lastIndexOf('/') + 1) + location;
      String file = path.substring(path.lastIndexOf('/') + 1);
      if (file.isEmpty() || (file.contains(".") && LayerName.isSpring(file))) {
        lookedFor(path);
        for (String prefix : folders.matching(path.substring(0, path.length() - file.length()))) {
          checkLimit("imported folders", ++importedFolders, EffectiveLimits.FOLDERS_MAX);
          found.add(prefix + file);
        }
      } else if (!group.startsWith("optional:")) {
        throw new EffectiveException(
                ErrorCode.UNKNOWN_INCLUDE,
                "%s, line %d: An import must end in .yml, .yaml, .properties, .xml or a slash."
                    .formatted(origin.item(), origin.line()))
            .with("item", origin.item())
            .with("line", origin.line());
      }
    }
    return found;
  }

  /** Tells the viewer the stems of a location, which is a folder's prefix or an item's name. */
  private void lookedFor(String location) {
    if (location.isEmpty() || location.endsWith("/")) {
      baseNames.forEach(name -> viewer.lookedFor(location + name));
    } else {
      viewer.lookedFor(location.substring(0, location.lastIndexOf('.')));
    }
  }

  /** Returns the files at a group of locations, lowest first. */
  private List<File> resolve(List<String> group) {
    group.forEach(this::lookedFor);
    List<File> files = new ArrayList<>();
    for (String profile : Stream.concat(Stream.of(""), profiles.stream()).toList()) {
      String suffix = profile.isEmpty() ? "" : "-" + profile;
      for (String location : group) {
        if (location.isEmpty() || location.endsWith("/")) {
          baseNames.forEach(name -> addFiles(location + name + suffix, EXTENSIONS, profile, files));
        } else {
          int dot = location.lastIndexOf('.');
          List<String> extension = List.of(location.substring(dot + 1));
          addFiles(location.substring(0, dot) + suffix, extension, profile, files);
        }
      }
    }
    return files;
  }

  /** Adds the items of one name in every format, then their variants. */
  private void addFiles(String path, List<String> extensions, String profile, List<File> into) {
    int slash = path.lastIndexOf('/');
    LayerName name =
        new LayerName(path.substring(0, Math.max(0, slash)), path.substring(slash + 1));
    Node folder = folders.find(name.folder());
    if (folder == null) {
      return;
    }
    String base = path.equals(LayerName.DEFAULTS) ? "defaults" : "application";
    String reason = profile.isEmpty() ? base : "profile " + profile;
    for (String file : name.filesIn(folder, extensions)) {
      Node node = Configs.asItem(folder.child(file));
      if (node != null) {
        into.add(new File(name.resolve(file), node, reason, !profile.isEmpty()));
      }
    }
    for (Variant variant : Variant.find(folder, name, extensions, Configs::isItem)) {
      if (variant.mismatchReason(client.labels()) == null) {
        into.add(new File(variant.item(), variant.node(), variant.describe(), !profile.isEmpty()));
      }
    }
  }
}
