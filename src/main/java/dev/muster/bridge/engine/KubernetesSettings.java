package dev.muster.bridge.engine;

/**
 * The settings that only a bridge to Kubernetes has.
 *
 * @param labelSelector selects the Services to import, or is empty for all
 * @param configMaps whether the bridge fills the ConfigMaps that name an application
 * @param secrets whether it fills the Secrets that name an application, including secret values
 */
public record KubernetesSettings(String labelSelector, boolean configMaps, boolean secrets) {
  public static final KubernetesSettings NONE = new KubernetesSettings("", false, false);
}
