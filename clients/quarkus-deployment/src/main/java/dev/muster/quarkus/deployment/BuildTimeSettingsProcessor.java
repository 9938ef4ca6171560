package dev.muster.quarkus.deployment;

import dev.muster.quarkus.config.BuildTimeSettings;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.ConfigMappingBuildItem;
import io.quarkus.deployment.builditem.ConfigurationBuildItem;
import io.quarkus.deployment.builditem.GeneratedResourceBuildItem;
import io.quarkus.deployment.builditem.nativeimage.NativeImageResourceBuildItem;
import io.quarkus.deployment.pkg.NativeConfig;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.PropertyName;
import io.smallrye.config.SecretKeys;
import io.smallrye.config.SmallRyeConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.jandex.IndexView;

/** Tells the running application which settings its build has fixed, and to what. */
class BuildTimeSettingsProcessor {
  /** The ordinals of application.properties, application.yaml and their profiles in the jar. */
  private static final int PACKAGED_ORDINAL_MIN = 250;

  private static final int PACKAGED_ORDINAL_MAX = 259;

  @BuildStep
  NativeImageResourceBuildItem included() {
    return new NativeImageResourceBuildItem(BuildTimeSettings.RESOURCE);
  }

  @BuildStep
  GeneratedResourceBuildItem settings(
      ConfigurationBuildItem configuration,
      CombinedIndexBuildItem index,
      NativeConfig nativeImage,
      List<ConfigMappingBuildItem> applicationMappings) {
    var read = configuration.getReadResult();
    List<ConfigClass> mappings = new ArrayList<>(read.getBuildTimeMappings());
    mappings.addAll(read.getBuildTimeRunTimeMappings());
    if (nativeImage.enabled()) {
      // Static initialization binds these, and a native image runs it in its build.
      applicationMappings.stream()
          .filter(ConfigMappingBuildItem::isStaticInitSafe)
          .forEach(mapping -> mappings.add(mapping.toConfigClass()));
    }
    Set<String> names = new TreeSet<>(conditions(index.getIndex()));
    mappings.forEach(mapping -> names.addAll(mapping.getProperties().keySet()));
    // A name with a wildcard stands for keys that each have a value of their own.
    Set<PropertyName> patterns = names.stream().map(PropertyName::name).collect(Collectors.toSet());
    read.getAllBuildTimeValues().values().stream()
        .map(ConfigValue::getName)
        .filter(name -> patterns.contains(PropertyName.name(name)))
        .forEach(names::add);

    SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    String lines = names.stream().map(name -> line(name, config)).collect(Collectors.joining("\n"));
    return new GeneratedResourceBuildItem(
        BuildTimeSettings.RESOURCE, lines.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the keys that decide whether beans exist. */
  private static List<String> conditions(IndexView index) {
    return Stream.of("IfBuildProperty", "UnlessBuildProperty")
        .map(name -> "io.quarkus.arc.properties." + name)
        .flatMap(name ->
            Stream.concat(
                index.getAnnotations(name).stream(),
                index.getAnnotations(name + "$List").stream()
                    .flatMap(repeated -> Stream.of(repeated.value().asNestedArray()))))
        .map(condition -> condition.value("name").asString())
        .toList();
  }

  /**
   * Describes a setting. A value from the build's environment or command line, such as a registry's
   * password, must stay out of the jar unless it is a boolean.
   */
  static String line(String name, SmallRyeConfig config) {
    ConfigValue value =
        SecretKeys.doUnlocked(
            () -> Expressions.withoutExpansion(() -> config.getConfigValue(name)));
    String text = value.getValue();
    if (text == null || text.contains("\n") || text.contains("\r")) {
      return name;
    }
    int ordinal = value.getConfigSourceOrdinal();
    boolean isDefault = ordinal < 0;
    boolean isPackaged = ordinal >= PACKAGED_ORDINAL_MIN && ordinal <= PACKAGED_ORDINAL_MAX;
    return isDefault || isPackaged || text.matches("true|false") ? name + "=" + text : name;
  }
}
