package dev.muster.client;

import dev.muster.client.internal.transport.ApiPaths;
import java.util.List;

/** Selects the items that the server merges into an effective configuration. Immutable. */
public final class EffectiveQuery {
  private final String app;
  private final List<String> profiles;
  private final List<String> items;
  private final List<String> extensions;
  private final boolean isSpring;

  private EffectiveQuery(
      String app,
      List<String> profiles,
      List<String> items,
      List<String> extensions,
      boolean isSpring) {
    this.app = app;
    this.profiles = List.copyOf(profiles);
    this.items = List.copyOf(items);
    this.extensions = List.copyOf(extensions);
    this.isSpring = isSpring;
  }

  /** Selects the namespace's defaults and the items of an application. */
  public static EffectiveQuery ofApp(String app) {
    return new EffectiveQuery(app, List.of(), List.of(), List.of(), false);
  }

  /**
   * Selects an application's items by the rules of Spring Cloud Config Server. The result also has
   * {@link EffectiveConfig#sources}. The servers reject additional items or extensions.
   */
  public static EffectiveQuery ofSpringApp(String app) {
    return new EffectiveQuery(app, List.of(), List.of(), List.of(), true);
  }

  /** Selects only these items; see {@link #withItems}. */
  public static EffectiveQuery ofItems(List<String> items) {
    return ofApp("application").withExtensions(List.of()).withItems(items);
  }

  /** Sets the active profiles. A later profile overrides an earlier one. */
  public EffectiveQuery withProfiles(List<String> newProfiles) {
    return new EffectiveQuery(app, newProfiles, items, extensions, isSpring);
  }

  /**
   * Adds items and their per-profile variants, with lower precedence than the application's own. An
   * item must exist unless its name is followed by {@code ?}.
   */
  public EffectiveQuery withItems(List<String> newItems) {
    return new EffectiveQuery(app, profiles, newItems, extensions, isSpring);
  }

  /** Restricts the application's items to these file extensions, lowest precedence first. */
  public EffectiveQuery withExtensions(List<String> newExtensions) {
    return new EffectiveQuery(
        app, profiles, items, newExtensions.isEmpty() ? List.of("none") : newExtensions, isSpring);
  }

  String app() {
    return app;
  }

  boolean hasRequiredItems() {
    return items.stream().anyMatch(item -> !item.endsWith("?"));
  }

  /** Returns the request's path. It also names the cache entries, so it must not change. */
  String path(String namespace, String labels) {
    return ApiPaths.namespace(namespace)
        + "/effective/"
        + ApiPaths.encode(app, "/")
        + (isSpring ? "?as=spring" : "?resolve=false")
        + parameter("profile", profiles)
        + parameter("labels", labels.isEmpty() ? List.of() : List.of(labels))
        + parameter("items", items)
        + parameter("extensions", extensions);
  }

  private static String parameter(String name, List<String> values) {
    return values.isEmpty()
        ? ""
        : "&" + name + "=" + ApiPaths.encode(String.join(",", values), ",/");
  }
}
