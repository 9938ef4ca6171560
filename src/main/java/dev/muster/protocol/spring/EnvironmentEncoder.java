package dev.muster.protocol.spring;

import dev.muster.config.effective.Effective;
import dev.muster.config.effective.Layer;
import dev.muster.format.Property;
import dev.muster.format.Property.Kind;
import dev.muster.protocol.http.Json;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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
 */
record EnvironmentEncoder(ConfigRequest request, String namespace, boolean withOrigins) {
  byte[] encode(Effective effective) {
    Map<String, @Nullable Object> environment = new LinkedHashMap<>();
    environment.put("name", request.name());
    environment.put("profiles", List.of(request.profiles()));
    environment.put("label", request.label());
    environment.put("version", Long.toString(effective.layers().revision()));
    environment.put("state", null);
    environment.put("propertySources", sources(effective));
    return Json.encode(environment);
  }

  /** Returns the merged properties with the types that an environment has. */
  static SortedMap<String, Property> merged(Effective effective) {
    SortedMap<String, Property> properties = effective.values();
    properties.values().removeIf(property -> property.kind() == Kind.EMPTY_MAPPING);
    properties.replaceAll(
        (key, property) ->
            value(property) instanceof String text
                ? new Property(key, text, Kind.STRING, property.line(), property.column())
                : property);
    return properties;
  }

  /** Returns the sources, highest first. */
  private Deque<Map<String, Object>> sources(Effective effective) {
    Pattern profileSpecific =
        Pattern.compile(
            effective.layers().profiles().stream()
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "-(?:", ")\\b")));
    Deque<Map<String, Object>> sources = new ArrayDeque<>();
    String marker = "";
    for (Layer layer : effective.layers().layers()) {
      // The client moves sources with "-profile" in their name to the top. An item that a profile's
      // file includes must move with them.
      String plain = name(layer);
      Matcher profile = profileSpecific.matcher(plain);
      boolean isMarked = profile.find();
      if (isMarked) {
        marker = " (profile" + profile.group() + ")";
      }
      String name = isMarked ? plain : plain + marker;
      Map<String, Object> values = values(effective, layer);
      if (!values.isEmpty()) {
        sources.removeIf(lower -> name.equals(lower.get("name"))); // It was included twice.
        sources.addFirst(new TreeMap<>(Map.of("name", name, "source", values)));
      }
    }
    return sources;
  }

  /**
   * Names a layer regardless of the profiles: the client fetches without and with them, and keeps
   * one source per name. A hyphen in the namespace could be mistaken for a profile.
   */
  private String name(Layer layer) {
    return "muster:"
        + namespace.replace('-', '~')
        + "/"
        + layer.item()
        + (layer.section() == 0 ? "" : " (document #" + layer.section() + ")");
  }

  private Map<String, Object> values(Effective effective, Layer layer) {
    Map<String, Object> values = new LinkedHashMap<>();
    layer
        .properties()
        .forEach(
            (key, property) -> {
              // A %profile key can lose to a lower layer, which the order of sources cannot
              // express.
              Effective.Setting winner = effective.properties().get(key);
              boolean applies =
                  layer.prefixRank() < 0 || (winner != null && winner.layer() == layer);
              if (applies && property.kind() != Kind.EMPTY_MAPPING) {
                values.put(
                    key,
                    withOrigins
                        ? new TreeMap<>(
                            Map.of(
                                "value",
                                value(property),
                                "origin",
                                property.line() + ":" + property.column()))
                        : value(property));
              }
            });
    return values;
  }

  /** Returns a number only if the client would print it as written, unlike {@code 1.10}. */
  private static Object value(Property property) {
    String text = property.value();
    try {
      Object typed =
          switch (property.kind()) {
            case BOOLEAN -> Boolean.valueOf(text);
            case INTEGER -> new BigInteger(text);
            case DECIMAL -> Double.valueOf(text);
            default -> text;
          };
      return typed.toString().equals(text) ? typed : text;
    } catch (NumberFormatException notFinite) {
      return text;
    }
  }
}
