package dev.muster.config.effective.search;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.merge.Merge;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.config.effective.parse.ListProperty;
import dev.muster.config.effective.parse.Section;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Determines the active profiles from the {@code spring.profiles.*} keys, as Spring Boot does. */
public final class ActiveProfiles {
  public static final String PREFIX = "spring.profiles.";

  /** The profile of a client that has no other. */
  public static final String DEFAULT = "default";

  private final List<Layer> lowestFirst;
  private final List<Layer> highestFirst;
  private final Set<String> active = new LinkedHashSet<>();

  private ActiveProfiles(List<Layer> layers) {
    lowestFirst = layers;
    highestFirst = new ArrayList<>(layers);
    Collections.reverse(highestFirst);
  }

  /**
   * Returns at least one profile, lowest precedence first.
   *
   * @param layers the layers that apply regardless of profiles, lowest precedence first
   */
  static List<String> of(List<String> requested, List<Layer> layers) {
    return new ActiveProfiles(layers).expand(requested);
  }

  /** Like {@link #of}, but Config Server puts included profiles above the requested ones. */
  static List<String> ofConfigServer(List<String> requested, List<Layer> layers) {
    ActiveProfiles profiles = new ActiveProfiles(layers);
    requested.forEach(profiles::activate);
    return profiles.expand(requested);
  }

  private List<String> expand(List<String> requested) {
    highestFirst.forEach(layer -> names(layer, PREFIX + "include").forEach(this::activate));
    (requested.isEmpty() ? names(PREFIX + "active") : requested).forEach(this::activate);
    if (active.isEmpty()) {
      names(PREFIX + "default").forEach(this::activate);
    }
    if (active.isEmpty()) {
      activate(DEFAULT);
    }
    return List.copyOf(active);
  }

  private void activate(String profile) {
    if (active.add(profile)) {
      EffectiveException.checkLimit(
          "active profiles", active.size(), EffectiveLimits.ACTIVE_PROFILES_MAX);
      names(Section.PROFILE_GROUP + profile).forEach(this::activate);
    }
  }

  private List<String> names(String key) {
    return highestFirst.stream()
        .filter(layer -> !ListProperty.keys(layer.properties(), key).isEmpty())
        .findFirst()
        .map(layer -> names(layer, key))
        .orElse(List.of());
  }

  /** Skips placeholders that only the client or its build can fill, such as {@code @env@}. */
  private List<String> names(Layer layer, String key) {
    ReferenceResolver references =
        new ReferenceResolver(name -> Merge.Definition.find(lowestFirst, name));
    return ListProperty.keys(layer.properties(), key).stream()
        .map(element ->
            references.resolve(
                element, Objects.requireNonNull(Merge.Definition.find(List.of(layer), element))))
        .flatMap(resolved -> ListProperty.split(resolved.value()).stream())
        .filter(ClientSpec::isProfile)
        .toList();
  }
}
