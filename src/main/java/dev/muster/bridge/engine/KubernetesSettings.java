package dev.muster.bridge.engine;

import dev.muster.format.Wildcards;
import java.util.List;
import java.util.Objects;

/**
 * The settings that only a bridge to Kubernetes has.
 *
 * @param labelSelector selects the Services to import, or is empty for all
 * @param configMaps whether the bridge fills the ConfigMaps that name an application
 * @param secrets whether it fills the Secrets that name an application, including secret values
 * @param applications the applications that those objects may name. {@code *} matches any text.
 */
public record KubernetesSettings(
    String labelSelector, boolean configMaps, boolean secrets, List<String> applications) {
  public static final List<String> ALL_APPLICATIONS = List.of("*");
  public static final KubernetesSettings NONE =
      new KubernetesSettings("", false, false, ALL_APPLICATIONS);

  public KubernetesSettings {
    // Stored JSON may omit it.
    applications = List.copyOf(Objects.requireNonNullElse(applications, ALL_APPLICATIONS));
  }

  /** Also accepts a pattern, which matches only if all the names that it stands for do. */
  public boolean fills(String application) {
    return applications.stream().anyMatch(glob -> Wildcards.matches(glob, application));
  }

  public boolean restrictsApplications() {
    return !applications.equals(ALL_APPLICATIONS);
  }
}
