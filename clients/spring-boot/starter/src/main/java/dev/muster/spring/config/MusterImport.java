package dev.muster.spring.config;

import dev.muster.spring.internal.Environments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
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
import org.springframework.core.env.PropertySource;

/**
 * The import {@code muster:}. It loads a plain property source for each of Muster's documents, and
 * an empty one that shows that the application has the import.
 */
public final class MusterImport extends ConfigDataResource {
  private static final String MARKER = "Config import 'muster:'";

  private static final String PREFIX = "muster:";

  private final boolean isOptional;
  private final Supplier<?> content;

  private MusterImport(boolean isOptional, Supplier<?> content) {
    this.isOptional = isOptional;
    this.content = content;
  }

  /** Returns the application's import, or null if it has none. */
  public static @Nullable MusterImport find(ConfigurableEnvironment environment) {
    return environment.getPropertySources().get(MARKER) instanceof Marker marker
        ? marker.imported
        : null;
  }

  /** Adds the documents to an environment in which Spring Boot has already resolved the import. */
  static void addIfProcessed(ConfigurableEnvironment environment, ConfigData documents) {
    if (find(environment) != null) {
      documents
          .getPropertySources()
          .forEach(source -> environment.getPropertySources().addAfter(MARKER, source));
    }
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
      Supplier<?> content =
          context
              .getBinder()
              .bind(Environments.IMPORT_KEY, Supplier.class)
              .orElse(() -> ConfigData.EMPTY);
      return List.of(new MusterImport(location.isOptional(), content));
    }
  }

  static final class Loader implements ConfigDataLoader<MusterImport> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, MusterImport resource) {
      ConfigData documents = (ConfigData) resource.content.get();
      List<PropertySource<?>> sources = new ArrayList<>(documents.getPropertySources());
      sources.add(new Marker(resource));
      return new ConfigData(sources, documents::getOptions);
    }
  }
}
