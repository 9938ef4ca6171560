package dev.muster.config.application;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.parse.ListProperty;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.Section;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parent profiles that a Quarkus application's files declare.
 *
 * <p>Quarkus settles its profiles from its packaged files, and then requests the parents along with
 * them. Muster serves what is requested, and uses these only to predict the request for a profile
 * that no process has run yet.
 */
record ProfileParents(Map<String, List<String>> byProfile) {
  static final ProfileParents NONE = new ProfileParents(Map.of());
  static final List<String> KEYS =
      List.of("smallrye.config.profile.parent", "quarkus.config.profile.parent");

  /** The entry for a key without a prefix, which names the parents of every profile. */
  private static final String ALL = "";

  static ProfileParents of(ParsedItem item) {
    Map<String, List<String>> byProfile = new HashMap<>();
    for (Section section : item.sections()) {
      for (String key : KEYS) {
        Property property = section.properties().get(key);
        if (property != null) {
          List<String> parents =
              ListProperty.split(property.value()).stream().filter(ClientSpec::isProfile).toList();
          List<String> children = section.prefix().isEmpty() ? List.of(ALL) : section.prefix();
          children.forEach(child -> byProfile.put(child, parents));
        }
      }
    }
    return byProfile.isEmpty() ? NONE : new ProfileParents(byProfile);
  }

  ProfileParents overriddenBy(ProfileParents higher) {
    if (higher.byProfile.isEmpty()) {
      return this;
    }
    Map<String, List<String>> merged = new HashMap<>(byProfile);
    merged.putAll(higher.byProfile);
    return new ProfileParents(merged);
  }

  /** Puts each profile after its ancestors, which have a lower precedence. */
  List<String> expand(List<String> profiles) {
    if (byProfile.isEmpty() || profiles.isEmpty()) {
      return profiles;
    }
    List<String> expanded = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    add(byProfile.getOrDefault(ALL, List.of()), seen, expanded);
    add(profiles, seen, expanded);
    return expanded;
  }

  /** Stops just above the limit on profiles, which the layer search then reports. */
  private void add(List<String> profiles, Set<String> seen, List<String> expanded) {
    for (String profile : profiles) {
      if (seen.size() <= EffectiveLimits.ACTIVE_PROFILES_MAX && seen.add(profile)) {
        add(byProfile.getOrDefault(profile, List.of()), seen, expanded);
        expanded.add(profile);
      }
    }
  }
}
