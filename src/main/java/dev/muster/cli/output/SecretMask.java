package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Masks the secrets in the responses that a command prints, unless the user asks for them. */
public final class SecretMask {
  static final String MASK = "********";
  public static final String NOTE = "Secrets are masked. Add --show-secrets to print them.";

  @Option(names = "--show-secrets", description = "Print secrets instead of masking them.")
  boolean showsSecrets;

  public boolean isOn() {
    return !showsSecrets;
  }

  /** Returns whether the response has a secret that must not be printed. */
  public boolean appliesTo(HttpResponse<?> response) {
    return !showsSecrets && response.headers().firstValue("Muster-Revealed").isPresent();
  }

  /** Masks everything in a {@code Configuration} that comes from a secret, except the keys. */
  public static void maskConfiguration(JsonNode configuration) {
    secretEntries(configuration.path("layers")).forEach(layer -> mask(layer, "envText"));
    List<ObjectNode> secrets = secretEntries(configuration.path("properties"));
    for (ObjectNode property : secrets) {
      // What looks like a reference may be a part of a password.
      property.put("value", MASK).put("kind", "string").putArray("references");
      mask(property, "raw");
    }
    for (JsonNode property : configuration.path("properties")) {
      secretEntries(property.path("overrides")).forEach(lower -> mask(lower, "value"));
    }
    Set<JsonNode> keys = secrets.stream().map(each -> each.path("key")).collect(Collectors.toSet());
    for (JsonNode unresolved : configuration.path("unresolved")) {
      if (keys.contains(unresolved.path("key"))) {
        mask(unresolved, "reference");
      }
    }
  }

  /** Leaves only the changed keys and the positions of problems in the {@code Diff} of a secret. */
  public static void maskDiff(JsonNode diff) {
    ((ObjectNode) diff).remove(List.of("unified", "rows"));
    for (JsonNode key : diff.path("keys")) {
      mask(key.path("before"), "value");
      mask(key.path("after"), "value");
    }
    diff.path("problems").forEach(problem -> mask(problem, "message"));
  }

  /** Removes the canary's content from a {@code RolloutDetail}. */
  public static void maskRollout(JsonNode detail) {
    ((ObjectNode) detail).remove(List.of("content", "contentBase64"));
  }

  private static List<ObjectNode> secretEntries(JsonNode entries) {
    return entries
        .valueStream()
        .filter(entry -> entry.path("secret").asBoolean())
        .map(ObjectNode.class::cast)
        .toList();
  }

  private static void mask(JsonNode owner, String field) {
    if (owner.hasNonNull(field)) {
      ((ObjectNode) owner).put(field, MASK);
    }
  }
}
