package dev.muster.quarkus.config;

import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigurableConfigSource;
import io.smallrye.config.DefaultValuesConfigSource;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jspecify.annotations.Nullable;

/** Builds throwaway copies of the application's config, to validate updates before use. */
final class TrialConfigs {
  private final Settings settings;
  private final SmallRyeConfigBuilder template;
  private final List<String> profiles;
  private final List<ConfigSource> earlySources;

  /** The sources of other factories, which SmallRye does not show to a factory. */
  private @Nullable List<ConfigSource> lateSources;

  TrialConfigs(
      Settings settings,
      SmallRyeConfigBuilder template,
      List<String> profiles,
      List<ConfigSource> earlySources) {
    this.settings = settings;
    this.template = template;
    this.profiles = profiles;
    this.earlySources = earlySources;
  }

  void useSourcesOf(SmallRyeConfig config) {
    List<ConfigSource> late = new ArrayList<>();
    config.getConfigSources().forEach(late::add);
    late.removeIf(source -> earlySources.contains(source) || source instanceof MusterConfigSource);
    lateSources = late;
  }

  /** Runs the other source factories, unless their sources are known. Returns whether it did. */
  boolean loadLateSources() {
    if (lateSources != null) {
      return false;
    }
    List<ConfigSource> factories =
        template.getSources().stream()
            .filter(
                source ->
                    source instanceof ConfigurableConfigSource
                        && !MusterConfigCustomizer.isMusterFactory(source))
            .toList();
    useSourcesOf(base().withSources(factories).build());
    return true;
  }

  SmallRyeConfig build(ConfigValues values) {
    return builder(values).build();
  }

  /**
   * Throws {@link ConfigValidationException} unless all mappings and these classes can be bound.
   */
  void bindMappings(ConfigValues values, Set<ConfigClass> additional) {
    SmallRyeConfigBuilder trial = builder(values).withValidator(template.getValidator());
    template.getMappingsBuilder().getMappings().forEach(trial::withMapping);
    template.getMappingsBuilder().getIgnoredPaths().forEach(trial::withMappingIgnore);
    // In a second step, as in Quarkus: these classes must not hide a mapping's unknown keys.
    ConfigMappings.registerConfigProperties(trial.build(), additional);
  }

  private SmallRyeConfigBuilder builder(ConfigValues values) {
    List<ConfigSource> late = new ArrayList<>(lateSources == null ? List.of() : lateSources);
    late.add(new ValuesConfigSource(settings, values));
    ConfigSourceFactory factory = context -> isolate(late);
    return base().withSources(factory);
  }

  private SmallRyeConfigBuilder base() {
    SmallRyeConfigBuilder trial =
        new SmallRyeConfigBuilder()
            .forClassLoader(template.getClassLoader())
            .addDefaultInterceptors()
            .addDiscoveredSecretKeysHandlers()
            .withProfiles(profiles)
            .withDefaultValues(template.getDefaultValues())
            .withSources(isolate(earlySources));
    trial.getConverters().putAll(template.getConverters());
    trial.getInterceptors().addAll(template.getInterceptors());
    return trial;
  }

  /** Drops the live defaults, through which {@code @ConfigProperties} skips unknown-key checks. */
  private static List<ConfigSource> isolate(List<ConfigSource> sources) {
    return sources.stream()
        .filter(source -> !DefaultValuesConfigSource.NAME.equals(source.getName()))
        .map(TrialConfigs::copyIfEnvironment)
        .toList();
  }

  /** Building a config modifies its environment sources, which are not thread-safe. */
  private static ConfigSource copyIfEnvironment(ConfigSource source) {
    return source instanceof EnvConfigSource
        ? new EnvConfigSource(source.getProperties(), source.getOrdinal())
        : source;
  }
}
