package dev.muster.config.application;

import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pcollections.PSortedMap;

/**
 * Assigns the files that are named like layers to applications.
 *
 * <p>The name {@code till-gateway.yml} is ambiguous. Applications that have registered or read
 * their configuration settle it. For the others, only the names of the files are left to go by.
 *
 * @param files the items that {@link #mayNameApplication}, and whether each holds data, such as a
 *     JSON list, instead of properties
 * @param recorded the applications that have registered or read their configuration
 * @param sharedProfiles the profiles of the namespace's defaults
 */
public record ApplicationNames(
    RepositoryLayout layout,
    PSortedMap<String, Boolean> files,
    Set<String> recorded,
    List<String> sharedProfiles) {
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

  private record File(String item, LayerName name, boolean isData) {}

  /**
   * Returns whether an item is named like a profile's file but is in a folder where it is not a
   * layer.
   */
  public static boolean isMisplaced(String path) {
    LayerName name = LayerName.parse(path);
    return name != null
        && !name.isInPlace()
        && !split(name, Set.of(), Set.of()).equals(name.base());
  }

  /** Returns whether a path within a repository could be a layer of a particular application. */
  static boolean mayNameApplication(String path) {
    LayerName name = LayerName.parse(path);
    return name != null && name.isInPlace() && (isAmbiguous(name) || !name.folder().isEmpty());
  }

  /** Returns the sorted items of each application that has any. */
  Map<String, List<String>> ownItems() {
    List<File> sorted = new ArrayList<>();
    files.forEach((item, isData) ->
        sorted.add(
            new File(item, Objects.requireNonNull(LayerName.parse(layout.pathOf(item))), isData)));
    // Unambiguous and short names come first, because they help to split the longer ones.
    sorted.sort(
        Comparator.comparingInt(file -> isAmbiguous(file.name) ? file.name.base().length() : 0));

    // order-service-prod.yml implies an application order-service, not a profile of order.
    Set<String> known = new HashSet<>(recorded);
    for (File file : sorted) {
      String app = split(file.name, recorded, Set.of());
      if (isAmbiguous(file.name) && !app.equals(file.name.base())) {
        known.add(app);
      }
    }
    Set<String> profiles = Set.copyOf(sharedProfiles);
    Map<String, SortedSet<String>> items = new HashMap<>();
    for (File file : sorted) {
      boolean isAmbiguous = isAmbiguous(file.name);
      String app = isAmbiguous ? split(file.name, known, profiles) : file.name.folder();
      if (!isAmbiguous || (!file.isData && file.name.profileAfter(app) != null)) {
        known.add(app);
        items.computeIfAbsent(app, first -> new TreeSet<>()).add(file.item);
      }
    }
    return items.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, app -> List.copyOf(app.getValue())));
  }

  private static boolean isAmbiguous(LayerName name) {
    return name.folder().isEmpty() && name.profileAfter(LayerName.DEFAULTS) == null;
  }

  /**
   * Returns the application in {@code app-profile}. The name is split at the last dash that follows
   * an application or precedes a profile.
   */
  private static String split(LayerName name, Set<String> apps, Set<String> profiles) {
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
