package dev.muster.quarkus.config;

import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.ConfigurableConfigSource;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * Builds throwaway copies of the application's config, to validate updates before use. It uses only
 * methods that are public and not deprecated in every supported version of SmallRye Config.
 */
final class TrialConfigs {
  private final Settings settings;
  private final SmallRyeConfigBuilder template;
  private final List<String> profiles;
  private final List<ConfigSource> earlySources;

  /** Overrides the live defaults, to which {@code @ConfigProperties} later adds "false". */
  private final ConfigSource unknownKeyCheck;

  /** The sources of other factories, which SmallRye does not show to a factory. */
  private @Nullable List<ConfigSource> lateSources;

  TrialConfigs(
      Settings settings,
      SmallRyeConfigBuilder template,
      List<String> profiles,
      ConfigSourceContext context) {
    this.settings = settings;
    this.template = template;
    this.profiles = profiles;
    this.earlySources = context.getConfigSources();
    String check = SmallRyeConfig.SMALLRYE_CONFIG_MAPPING_VALIDATE_UNKNOWN;
    String isChecked =
        Optional.ofNullable(context.getValue(check)).map(ConfigValue::getValue).orElse("true");
    this.unknownKeyCheck =
        new PropertiesConfigSource(Map.of(check, isChecked), check, Integer.MIN_VALUE + 1);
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
            .filter(source ->
                source instanceof ConfigurableConfigSource
                    && !MusterConfigCustomizer.isMusterFactory(source))
            .toList();
    useSourcesOf(base(new SmallRyeConfigBuilder()).withSources(factories).build());
    return true;
  }

  SmallRyeConfig build(ConfigValues values) {
    return withValues(new SmallRyeConfigBuilder(), values).build();
  }

  /**
   * Throws {@link ConfigValidationException} unless all mappings and these classes can be bound.
   */
  void bindMappings(ConfigValues values, Set<ConfigClass> additional) {
    // The keys that mappings ignore cannot be read from a builder, so the trial shares them.
    @SuppressWarnings("overrides") // SmallRye implements a varargs method with an array.
    SmallRyeConfigBuilder mapped =
        new SmallRyeConfigBuilder() {
          @Override
          public MappingBuilder getMappingsBuilder() {
            return template.getMappingsBuilder();
          }
        };
    SmallRyeConfigBuilder trial = withValues(mapped, values).withValidator(template.getValidator());
    // In a second step, as in Quarkus: these classes must not hide a mapping's unknown keys.
    ConfigMappings.registerConfigProperties(trial.build(), additional);
  }

  /** Removes the prefix of an active profile, such as {@code %prod.}, from a key. */
  String withoutProfile(String key) {
    return profiles.stream().anyMatch(profile -> key.startsWith("%" + profile + "."))
        ? key.substring(key.indexOf('.') + 1)
        : key;
  }

  /** Returns the application's config mappings, without those that the build has fixed. */
  Stream<ConfigClass> mappings() {
    var mappings = template.getMappingsBuilder();
    return Stream.concat(
        mappings.getMappings().stream(),
        mappings.getMappingsInstances().keySet().stream()
            .filter(early -> !early.getPrefix().startsWith("quarkus")));
  }

  private SmallRyeConfigBuilder withValues(SmallRyeConfigBuilder trial, ConfigValues values) {
    List<ConfigSource> late = new ArrayList<>(lateSources == null ? List.of() : lateSources);
    late.add(new ValuesConfigSource(settings, values));
    ConfigSourceFactory factory = context -> isolate(late);
    return base(trial).withSources(factory);
  }

  private SmallRyeConfigBuilder base(SmallRyeConfigBuilder trial) {
    trial
        .forClassLoader(template.getClassLoader())
        .addDefaultInterceptors()
        .addDiscoveredSecretKeysHandlers()
        .withProfiles(profiles)
        .withSources(unknownKeyCheck)
        .withSources(isolate(earlySources));
    trial.getConverters().putAll(template.getConverters());
    trial.getInterceptors().addAll(template.getInterceptors());
    return trial;
  }

  private static List<ConfigSource> isolate(List<ConfigSource> sources) {
    // This source has what the running application has bound, and would hide a change of its port.
    return sources.stream()
        .filter(source -> !"ValueRegistryConfigSource".equals(source.getName()))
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
