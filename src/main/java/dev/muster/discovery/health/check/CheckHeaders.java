package dev.muster.discovery.health.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import java.util.List;

/** Masks the header values, queries and bodies of HTTP checks, which often hold credentials. */
public final class CheckHeaders {
  static final String MASK = "<redacted>";
  private static final StoredJson<JsonNode> JSON = new StoredJson<>(JsonNode.class);

  private CheckHeaders() {}

  /** Returns a stored instance with every header value, query and request body masked. */
  public static Bytes mask(Bytes stored) {
    JsonNode instance = JSON.read(stored);
    for (JsonNode check : instance.path(CheckJson.FIELD)) {
      check.path("headers").properties().forEach(header -> header.setValue(new TextNode(MASK)));
      if (check instanceof ObjectNode fields) {
        fields.remove(CheckJson.ENCRYPTED);
        if (fields.has("body")) {
          fields.put("body", MASK);
        }
        if (fields.has("path")) {
          fields.put("path", maskQuery(fields.path("path").asText()));
        }
      }
    }
    return JSON.toBytes(instance);
  }

  static String maskQuery(String path) {
    return path.replaceFirst("\\?.+", "?" + MASK);
  }

  /**
   * Rejects checks copied from a masked response, which would overwrite the real values.
   *
   * @throws InvalidInstanceException if a header value is the mask
   */
  public static List<CheckSpec> requireUnmasked(List<CheckSpec> checks) {
    for (int i = 0; i < checks.size(); i++) {
      if (checks.get(i) instanceof CheckSpec.Http http && http.headers().containsValue(MASK)) {
        throw new InvalidInstanceException(
            "checks[" + i + "].headers",
            "contains the placeholder " + MASK + "; send the real value");
      }
      if (checks.get(i) instanceof CheckSpec.Http http && MASK.equals(http.body())) {
        throw new InvalidInstanceException(
            "checks[" + i + "].body", "is the placeholder " + MASK + "; send the real value");
      }
      if (checks.get(i) instanceof CheckSpec.Http http && http.path().endsWith("?" + MASK)) {
        throw new InvalidInstanceException(
            "checks[" + i + "].path", "contains the placeholder " + MASK + "; send the real query");
      }
    }
    return checks;
  }
}
