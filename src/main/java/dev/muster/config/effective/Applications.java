package dev.muster.config.effective;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The applications of a namespace, inferred from the names of its items.
 *
 * @param sharedProfiles the profiles of the namespace's defaults
 * @param truncated whether the namespace has more items than were examined
 */
public record Applications(List<Application> all, List<String> sharedProfiles, boolean truncated) {
  /**
   * Distinguishes {@code cart-prod.yml} from {@code cart-service.yml} if the other items give no
   * hint.
   */
  private static final Set<String> USUAL_PROFILES =
      Set.of(
          "default",
          "dev",
          "development",
          "docker",
          "local",
          "prod",
          "production",
          "qa",
          "stage",
          "staging",
          "test",
          "uat");

  /** An application with items of its own. */
  public record Application(String name, List<String> profiles, List<String> items) {
    /** Returns a client without a profile, and one for each profile. */
    public Stream<ClientSpec> clients(String namespace) {
      return Stream.concat(Stream.of(List.<String>of()), profiles.stream().map(List::of))
          .map(requested -> ClientSpec.of(namespace, name, requested));
    }

    Application union(Application other) {
      return new Application(
          name,
          Applications.union(profiles, other.profiles),
          Applications.union(items, other.items));
    }
  }

  /**
   * Returns whether an item is named like a profile's file but is in a folder where it is not a
   * layer.
   */
  public static boolean isMisplaced(String item) {
    LayerName name = LayerName.parse(item);
    return name != null
        && !name.folder().isEmpty()
        && name.profileAfter(LayerName.DEFAULTS) == null
        && name.profileAfter(name.folder()) == null
        && !guessApp(name, Set.of(), Set.of()).equals(name.base());
  }

  private record File(String item, Node node, LayerName name) {}

  /** Finds the applications in the defaults and one folder, or everywhere if it is empty. */
  static Applications find(
      State state, String namespace, String folder, ParsedItemCache.Reader reader) {
    List<File> files = new ArrayList<>();
    boolean truncated = false;
    RepositoryLayout layout = RepositoryLayout.of(state, namespace);
    for (String prefix :
        folder.isEmpty() || layout.entries().size() > 1
            ? List.of("")
            : List.of(LayerName.DEFAULTS, folder + "/")) {
      ConfigPages.Page page =
          ConfigPages.page(state, namespace, prefix, "", EffectiveLimits.KEYS_ITEMS_MAX);
      truncated |= page.more();
      for (ConfigPages.Item item : page.items()) {
        LayerName name = LayerName.parse(layout.pathOf(item.name()));
        if (name != null) {
          files.add(new File(item.name(), item.node(), name));
        }
      }
    }
    // Unambiguous and short names come first, because they help to split the longer ones.
    files.sort(
        Comparator.comparingInt(file -> isAmbiguous(file.name) ? file.name.base().length() : 0));

    SortedSet<String> shared = new TreeSet<>();
    Map<String, SortedSet<String>> profiles = new HashMap<>(Map.of("", shared));
    SortedMap<String, SortedSet<String>> items = new TreeMap<>();
    // // order-service-prod.yml implies an app order-service, not a profile "service" of order.
    Set<String> known = new HashSet<>();
    for (File file : files) {
      String app = guessApp(file.name, Set.of(), Set.of());
      if (isAmbiguous(file.name) && !app.equals(file.name.base())) {
        known.add(app);
      }
    }
    ConfigSize parsedSize = ConfigSize.NONE;
    for (File file : files) {
      String app = isAmbiguous(file.name) ? guessApp(file.name, known, shared) : file.name.folder();
      String profile =
          file.name.profileAfter(
              file.name.profileAfter(LayerName.DEFAULTS) == null ? app : LayerName.DEFAULTS);
      if (profile == null) {
        continue;
      }
      boolean isExhausted =
          parsedSize.bytes() > EffectiveLimits.KEYS_BYTES_MAX
              || parsedSize.properties() > EffectiveLimits.KEYS_PROPERTIES_MAX;
      truncated |= isExhausted;
      Set<String> mentioned = new HashSet<>(profile.isEmpty() ? Set.of() : Set.of(profile));
      if (!isExhausted && !Content.of(file.node).isEncrypted()) {
        ParsedItem parsed = reader.read(file.item, file.node);
        parsedSize = parsedSize.plus(parsed.size());
        if (parsed.error() != null
            && isAmbiguous(file.name)
            && file.item.endsWith(".json")
            && !known.contains(file.name.base())) {
          continue; // The file holds data, such as a list of rules.
        }
        parsed.sections().forEach(section -> mentioned.addAll(section.profiles()));
      }
      known.add(app);
      items.computeIfAbsent(app, first -> new TreeSet<>()).add(file.item);
      profiles.computeIfAbsent(app, first -> new TreeSet<>()).addAll(mentioned);
    }
    items.remove("");
    List<Application> all = new ArrayList<>();
    items.forEach(
        (app, names) ->
            all.add(
                new Application(
                    app, union(profiles.getOrDefault(app, shared), shared), List.copyOf(names))));
    return new Applications(all, List.copyOf(shared), truncated);
  }

  private static List<String> union(Collection<String> own, Collection<String> shared) {
    return Stream.concat(own.stream(), shared.stream())
        .distinct()
        .limit(EffectiveLimits.KEYS_CONFIGURATIONS_MAX)
        .sorted()
        .toList();
  }

  private static boolean isAmbiguous(LayerName name) {
    return name.folder().isEmpty() && name.profileAfter(LayerName.DEFAULTS) == null;
  }

  /**
   * Splits {@code app-profile} at the last dash that follows an application or precedes a profile.
   */
  private static String guessApp(LayerName name, Set<String> apps, Set<String> profiles) {
    String base = name.base();
    for (int dash = base.lastIndexOf('-');
        dash > 0 && !apps.contains(base);
        dash = base.lastIndexOf('-', dash - 1)) {
      String app = base.substring(0, dash);
      String profile = base.substring(dash + 1);
      if (apps.contains(app) || profiles.contains(profile) || USUAL_PROFILES.contains(profile)) {
        return app;
      }
    }
    return base;
  }
}
