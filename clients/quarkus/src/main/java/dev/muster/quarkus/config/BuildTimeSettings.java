package dev.muster.quarkus.config;

import io.smallrye.config.Expressions;
import io.smallrye.config.PropertyName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that Quarkus reads only when it builds the application. */
public final class BuildTimeSettings {
  /** The build writes their names to this resource, one per line. Names may have wildcards. */
  public static final String RESOURCE = "META-INF/muster-build-time-settings";

  private final Set<PropertyName> names;

  BuildTimeSettings(ClassLoader application) {
    try (InputStream list = application.getResourceAsStream(RESOURCE)) {
      String text = list == null ? "" : new String(list.readAllBytes(), StandardCharsets.UTF_8);
      names = text.lines().map(PropertyName::name).collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean includes(String key) {
    return names.contains(PropertyName.name(key));
  }

  Stream<String> names() {
    return names.stream().map(PropertyName::getName);
  }

  /**
   * Returns the build-time keys to which a version gives another value than the application has.
   */
  Set<String> ignoredIn(ConfigValues version, TrialConfigs trials) {
    List<String> keys =
        version.values().keySet().stream()
            .filter(key -> includes(trials.withoutProfile(key)))
            .toList();
    Set<String> ignored = new TreeSet<>();
    if (!keys.isEmpty()) {
      var built = trials.build(ConfigValues.EMPTY);
      for (String key : keys) {
        var own =
            Expressions.withoutExpansion(() -> built.getConfigValue(trials.withoutProfile(key)));
        if (!Objects.requireNonNull(version.values().get(key)).getValue().equals(own.getValue())) {
          ignored.add(key);
        }
      }
    }
    return ignored;
  }
}
