package dev.muster.spring.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The import {@code muster:}. It loads only an empty property source, which marks the rank of
 * Muster's values. {@link LiveConfiguration} inserts them there once all local settings and
 * profiles are known.
 */
public final class MusterImport extends ConfigDataResource {
  static final String MARKER = "Config import 'muster:'";

  private static final String PREFIX = "muster:";

  private final boolean isOptional;

  private MusterImport(boolean isOptional) {
    this.isOptional = isOptional;
  }

  /** Returns the application's import, or null if it has none. */
  public static @Nullable MusterImport find(ConfigurableEnvironment environment) {
    return environment.getPropertySources().get(MARKER) instanceof Marker marker
        ? marker.imported
        : null;
  }

  /** Returns whether the application may start without Muster's values. */
  public boolean mayBeMissing() {
    return isOptional;
  }

  /** All imports are equal, so that Spring Boot loads only the one with the highest rank. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MusterImport;
  }

  @Override
  public int hashCode() {
    return PREFIX.hashCode();
  }

  @Override
  public String toString() {
    return PREFIX;
  }

  private static final class Marker extends MapPropertySource {
    final MusterImport imported;

    Marker(MusterImport imported) {
      super(MARKER, Map.of());
      this.imported = imported;
    }
  }

  static final class Resolver implements ConfigDataLocationResolver<MusterImport> {
    @Override
    public boolean isResolvable(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      return location.hasPrefix(PREFIX);
    }

    @Override
    public List<MusterImport> resolve(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      if (!location.getNonPrefixedValue(PREFIX).isEmpty()) {
        throw new StartupException(
            "The import muster: must have nothing after the colon.",
            "Put the server's address in muster.url.");
      }
      return List.of(new MusterImport(location.isOptional()));
    }
  }

  static final class Loader implements ConfigDataLoader<MusterImport> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, MusterImport resource) {
      return new ConfigData(List.of(new Marker(resource)));
    }
  }
}
