package dev.muster.config.review;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.List;

/**
 * A comment on a change request. Comments are JSON lines in the data of the request's node, because
 * its child nodes are the items.
 *
 * @param version the version of the request that the comment refers to
 * @param action {@code comment}, {@code approve}, {@code unapprove}, {@code reject} or, from a Git
 *     source, {@code commits}
 */
public record ReviewComment(String by, long atMillis, long version, String action, String message) {
  /** The encoded size of all comments on a request, not counting the reason for a rejection. */
  public static final int TOTAL_BYTES_MAX = 64 << 10;

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Returns the comments of a request, oldest first. */
  static List<ReviewComment> readAll(Node request) {
    return request.data().utf8().lines().map(ReviewComment::parse).toList();
  }

  /** Returns the data of the request's node with this comment appended. */
  public Bytes appendedTo(Bytes comments) {
    JsonNode line =
        JSON.createObjectNode()
            .put("by", by)
            .put("at", atMillis)
            .put("version", version)
            .put("action", action)
            .put("message", message);
    return Bytes.utf8(comments.utf8() + line + "\n");
  }

  private static ReviewComment parse(String line) {
    try {
      JsonNode json = JSON.readTree(line);
      return new ReviewComment(
          json.path("by").asText(),
          json.path("at").asLong(),
          json.path("version").asLong(),
          json.path("action").asText(),
          json.path("message").asText());
    } catch (JsonProcessingException corrupt) {
      throw new IllegalStateException("A stored review comment is not valid JSON.", corrupt);
    }
  }
}
