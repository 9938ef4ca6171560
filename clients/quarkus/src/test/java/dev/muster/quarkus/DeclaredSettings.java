package dev.muster.quarkus;

import dev.muster.quarkus.internal.MusterRuntimeConfig;
import io.smallrye.config.ConfigMappings.ConfigClass;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The settings in {@link MusterRuntimeConfig}, with their default or an empty string. */
public final class DeclaredSettings {
  private DeclaredSettings() {}

  public static Map<String, String> registration() {
    return declared(true);
  }

  public static Map<String, String> others() {
    return declared(false);
  }

  private static Map<String, String> declared(boolean ofRegistration) {
    Map<String, String> settings = new TreeMap<>();
    ConfigClass.configClass(MusterRuntimeConfig.class)
        .getProperties()
        .forEach((name, value) -> settings.put(name, Objects.requireNonNullElse(value, "")));
    settings.keySet().removeIf(name -> name.startsWith("muster.registration.") != ofRegistration);
    return settings;
  }
}
