package dev.muster.config;

import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Reads and updates the optional settings that a namespace's node stores as attributes. */
public final class NamespaceAttributes {
  public static final String APP_NAMED_LAYERS = "app-named-layers";

  private NamespaceAttributes() {}

  /**
   * Returns whether items named after an application, or after a profile that the client did not
   * request, are layers. Namespaces that predate the setting have it off, so that an upgrade adds
   * no layers.
   */
  public static boolean hasAppNamedLayers(Node namespace) {
    return namespace.attributes().containsKey(APP_NAMED_LAYERS);
  }

  /** Returns a namespace's attributes with {@link #hasAppNamedLayers} set. */
  public static PSortedMap<String, String> withAppNamedLayers(
      PSortedMap<String, String> attributes, boolean enabled) {
    return enabled ? attributes.plus(APP_NAMED_LAYERS, "true") : attributes.minus(APP_NAMED_LAYERS);
  }

  /** Returns a numeric setting, or the default if it is not set. */
  public static long getLong(Node namespace, String name, long defaultValue) {
    String value = namespace.attributes().get(name);
    return value == null ? defaultValue : Long.parseLong(value);
  }

  /** Adds the requested value of a setting or, if that is null, its value in {@code before}. */
  public static PSortedMap<String, String> withSetting(
      PSortedMap<String, String> attributes,
      String name,
      @Nullable Number requested,
      PSortedMap<String, String> before) {
    String value = requested == null ? before.get(name) : requested.toString();
    return value == null ? attributes : attributes.plus(name, value);
  }
}
