package dev.muster.protocol.spring;

import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.format.Property;
import dev.muster.format.json.Json;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an effective configuration as Spring's {@code Environment}, one property source per
 * layer.
 *
 * @param withOrigins whether values have a line and column, as in the v2 media type
 * @param commit the current commit of the namespace's Git source, if any
 */
record EnvironmentEncoder(
    ConfigRequest request, String namespace, boolean withOrigins, @Nullable String commit) {
  byte[] encode(Layers layers, SpringEnvironment merged) {
    Map<String, @Nullable Object> environment = new LinkedHashMap<>();
    environment.put("name", request.name());
    environment.put("profiles", List.of(request.profiles()));
    environment.put("label", request.label());
    environment.put("version", commit != null ? commit : Long.toString(layers.revision()));
    environment.put("state", null);
    environment.put("propertySources", sources(merged.layers(), layers.profiles()));
    return Json.encode(environment);
  }

  /** Returns the property sources, highest precedence first. */
  private Deque<Map<String, Object>> sources(List<Layer> layers, List<String> profiles) {
    Pattern profileSpecific =
        Pattern.compile(
            profiles.stream().map(Pattern::quote).collect(Collectors.joining("|", "-(?:", ")\\b")));
    Deque<Map<String, Object>> sources = new ArrayDeque<>();
    String marker = "";
    for (Layer layer : layers) {
      // The client moves sources with "-profile" in their name to the top. An item that such a
      // source includes gets the same marker, so that it moves too.
      String plain = name(layer);
      Matcher profile = profileSpecific.matcher(plain);
      boolean isMarked = profile.find();
      if (isMarked) {
        marker = " (profile" + profile.group() + ")";
      }
      String name = !isMarked && layer.reason().equals(Layer.INCLUDED) ? plain + marker : plain;
      Map<String, Object> values = values(layer);
      if (!values.isEmpty()) {
        sources.removeIf(lower -> name.equals(lower.get("name"))); // It was included twice.
        sources.addFirst(new TreeMap<>(Map.of("name", name, "source", values)));
      }
    }
    return sources;
  }

  /**
   * Names a layer regardless of the profiles: the client fetches without and with them, and keeps
   * one source per name. The hyphens of the namespace and the repository become tildes so as not to
   * look like a profile.
   */
  private String name(Layer layer) {
    if (layer.reason().equals(SpringEnvironment.OVERRIDES)) {
      return SpringEnvironment.OVERRIDES;
    }
    int repositoryEnd = layer.item().startsWith("@") ? layer.item().indexOf('/') + 1 : 0;
    return "muster:"
        + (namespace + "/" + layer.item().substring(0, repositoryEnd)).replace('-', '~')
        + layer.item().substring(repositoryEnd)
        + (layer.section() == 0 ? "" : " (document #" + layer.section() + ")");
  }

  private Map<String, Object> values(Layer layer) {
    return SpringEnvironment.values(
        layer, withOrigins ? EnvironmentEncoder::withOrigin : SpringEnvironment::typedValue);
  }

  private static Object withOrigin(Property property) {
    String origin = property.line() + ":" + property.column();
    return new TreeMap<>(Map.of("value", SpringEnvironment.typedValue(property), "origin", origin));
  }
}
