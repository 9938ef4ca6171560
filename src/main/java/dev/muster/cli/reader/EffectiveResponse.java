package dev.muster.cli.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An application's effective configuration, as a server has sent it. */
public record EffectiveResponse(JsonNode body, String cluster, boolean isCanary) {
  /** Reads a response. Fails if the server has withheld a secret. */
  public static EffectiveResponse of(HttpResponse<InputStream> response) {
    JsonNode configuration = ApiClient.json(response);
    for (JsonNode ignored : configuration.path("ignored")) {
      if (ignored.path("withheld").asBoolean()) {
        throw new CliException(
            "The secret item '"
                + ignored.path("item").asText()
                + "' requires the reveal permission.",
            403);
      }
    }

    return new EffectiveResponse(
        configuration,
        response.headers().firstValue("Muster-Cluster").orElse(""),
        response.headers().firstValue("Muster-Rollout").isPresent());
  }

  public static EffectiveResponse of(Agent.Effective version) {
    return new EffectiveResponse(
        ApiClient.json(version.json().content()), version.json().cluster(), version.isCanary());
  }

  /** Returns the revision of each item, from the lowest precedence to the highest. */
  public Map<String, Long> revisions() {
    return revisions(layer -> true);
  }

  /** Like {@link #revisions()}, without the env files. */
  public Map<String, Long> layerRevisions() {
    return revisions(layer -> !layer.has("envText"));
  }

  private Map<String, Long> revisions(Predicate<JsonNode> filter) {
    Map<String, Long> revisions = new LinkedHashMap<>();
    for (JsonNode layer : body.path("layers")) {
      if (filter.test(layer)) {
        revisions.put(layer.path("item").asText(), layer.path("revision").asLong());
      }
    }
    return revisions;
  }

  /** Returns the names of the secret items among the layers. */
  public List<String> secrets() {
    return body.path("layers")
        .valueStream()
        .filter(layer -> layer.path("secret").asBoolean())
        .map(layer -> layer.path("item").asText())
        .toList();
  }

  /** Returns the merged properties as the server has resolved them. */
  public SortedMap<String, Property> resolved() {
    SortedMap<String, Property> values = new TreeMap<>();
    for (JsonNode property : body.path("properties")) {
      values.put(
          property.path("key").asText(), asWritten(property.<ObjectNode>deepCopy().without("raw")));
    }
    return values;
  }

  /** Returns the layers that are env files, from the lowest precedence to the highest. */
  public List<JsonNode> envFiles() {
    return body.path("layers").valueStream().filter(layer -> layer.has("envText")).toList();
  }

  /** Returns the properties with their references unresolved. */
  public SortedMap<String, Property> written() {
    return byKey(EffectiveResponse::asWritten);
  }

  /**
   * Reads the properties of the layers that are not env files. That includes one whose key an env
   * file repeats, because the two can become different variables.
   */
  public <T> SortedMap<String, T> byKey(Function<JsonNode, T> reader) {
    List<JsonNode> files = envFiles().stream().map(file -> file.path("item")).toList();
    SortedMap<String, T> values = new TreeMap<>();
    for (JsonNode property : body.path("properties")) {
      String key = property.path("key").asText();
      Stream<JsonNode> overridden =
          property
              .path("overrides")
              .valueStream()
              .map(lower -> lower.<ObjectNode>deepCopy().put("key", key).put("kind", "string"));
      Stream.concat(Stream.of(property), overridden)
          .filter(each -> !files.contains(each.path("item")))
          .findFirst()
          .ifPresent(each -> values.put(key, reader.apply(each)));
    }
    return values;
  }

  /** Says where a key has a reference without a value, and how to correct that. */
  public String describeUnresolved(String key, String reference) {
    JsonNode property = Objects.requireNonNull(byKey(each -> each).get(key));
    // In a secret, what looks like a reference may be a part of a password.
    boolean isSecret = secrets().contains(property.path("item").asText());
    return ("%s, line %d: %s in %s has no value. Define it, give it a default as in"
            + " ${name:default}, or write \\${ for literal text.")
        .formatted(
            property.path("item").asText(),
            property.path("line").asInt(),
            isSecret ? "A reference" : "The reference " + reference,
            key);
  }

  /** Undoes the server's resolution. A reference that gave a number or boolean stays typed. */
  private static Property asWritten(JsonNode property) {
    String key = property.path("key").asText();
    var kind =
        ValueKind.valueOf(
            property.path("kind").asText().toUpperCase(Locale.ROOT).replace('-', '_'));
    boolean hasReferences = property.has("raw");
    return new Property(
        key,
        property.path(hasReferences ? "raw" : "value").asText(),
        hasReferences && kind != ValueKind.STRING ? ValueKind.REFERENCE : kind,
        0,
        0,
        property.has("path")
            ? property.path("path").valueStream().map(JsonNode::asText).toList()
            : null);
  }
}
