package dev.muster.config.application;

import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Assigns the files that are named like layers to applications.
 *
 * <p>The name {@code till-gateway.yml} is ambiguous. Applications that have registered or read
 * their configuration settle it. For the others, only the names of the files are left to go by.
 *
 * <p>A file's <i>stem</i> is the longest name that its application can have: {@code till-gateway}
 * here. Its application depends only on the names that the stem starts with. So a new file concerns
 * only its <i>family</i>: {@code till} and the names that start with {@code till-}.
 *
 * @param files the files of each stem, and whether each holds data, such as a JSON list, instead of
 *     properties
 * @param recorded the applications that have registered or read their configuration
 * @param sharedProfiles the profiles of the namespace's defaults
 */
public record ApplicationNames(
    RepositoryLayout layout,
    PSortedMap<String, PMap<String, Boolean>> files,
    PSortedSet<String> recorded,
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

  static ApplicationNames empty(RepositoryLayout layout) {
    return new ApplicationNames(layout, TreePMap.empty(), TreePSet.empty(), List.of());
  }

  /** Returns an item's stem, or null if it cannot be a layer of a particular application. */
  @Nullable String stemOf(String item) {
    LayerName name = LayerName.parse(layout.pathOf(item));
    if (name == null || !name.isInPlace()) {
      return null;
    }
    return isAmbiguous(name) ? name.base() : name.folder().isEmpty() ? null : name.folder();
  }

  PMap<String, Boolean> filesOf(String stem) {
    return files.getOrDefault(stem, HashTreePMap.empty());
  }

  /** Returns these names with a file, or without it if {@code isData} is null. */
  ApplicationNames withFile(String stem, String item, @Nullable Boolean isData) {
    PMap<String, Boolean> old = filesOf(stem);
    PMap<String, Boolean> own = isData == null ? old.minus(item) : old.plus(item, isData);
    return new ApplicationNames(
        layout,
        own.isEmpty() ? files.minus(stem) : files.plus(stem, own),
        recorded,
        sharedProfiles);
  }

  ApplicationNames withRecorded(String name, boolean isRecorded) {
    return new ApplicationNames(
        layout, files, isRecorded ? recorded.plus(name) : recorded.minus(name), sharedProfiles);
  }

  ApplicationNames withSharedProfiles(List<String> profiles) {
    return new ApplicationNames(layout, files, recorded, profiles);
  }

  /**
   * Returns the name of a stem's family: its shortest part before a dash that may be an
   * application, or else the stem itself.
   */
  String familyOf(String stem) {
    for (int dash = stem.indexOf('-', 1); dash > 0; dash = stem.indexOf('-', dash + 1)) {
      String app = stem.substring(0, dash);
      if (recorded.contains(app)
          || files.containsKey(app)
          || Stream.concat(USUAL_PROFILES.stream(), sharedProfiles.stream())
              .anyMatch(profile -> files.containsKey(app + "-" + profile))) {
        return app;
      }
    }
    return stem;
  }

  /** Returns all applications with their sorted items. */
  SortedMap<String, List<String>> applications() {
    return assign(files.keySet(), recorded);
  }

  /** Returns the applications of one family with their sorted items. */
  SortedMap<String, List<String>> applicationsOf(String family) {
    return assign(members(files.navigableKeySet(), family), members(recorded, family));
  }

  private static Set<String> members(NavigableSet<String> names, String family) {
    // A dot sorts directly after a dash.
    Set<String> members = new HashSet<>(names.subSet(family + "-", family + "."));
    if (names.contains(family)) {
      members.add(family);
    }
    return members;
  }

  private SortedMap<String, List<String>> assign(Set<String> stems, Set<String> recordedNames) {
    List<File> sorted = new ArrayList<>();
    for (String stem : stems) {
      filesOf(stem)
          .forEach((item, isData) ->
              sorted.add(
                  new File(
                      item, Objects.requireNonNull(LayerName.parse(layout.pathOf(item))), isData)));
    }
    // Unambiguous and short names come first, because they help to split the longer ones.
    sorted.sort(
        Comparator.<File>comparingInt(
                file -> isAmbiguous(file.name) ? file.name.base().length() : 0)
            .thenComparing(File::item));

    // order-service-prod.yml implies an application order-service, not a profile of order.
    Set<String> known = new HashSet<>(recordedNames);
    for (File file : sorted) {
      String app = split(file.name, recordedNames, Set.of());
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
    SortedMap<String, List<String>> applications = new TreeMap<>();
    recordedNames.forEach(app -> applications.put(app, List.of()));
    items.forEach((app, own) -> applications.put(app, List.copyOf(own)));
    applications.remove(LayerName.DEFAULTS);
    return applications;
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
