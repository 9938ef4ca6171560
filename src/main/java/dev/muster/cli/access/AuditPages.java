package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import java.util.SortedSet;
import java.util.TreeSet;

/** Searches the audit log page by page, and remembers the nodes that have missed any page. */
final class AuditPages {
  private static final int PAGE_RECORDS_MAX = 1_000;

  private final ApiClient api;
  private final SortedSet<String> silentNodes = new TreeSet<>();

  /**
   * The newest matching records.
   *
   * @param isCut whether the limit has ended the search before the start of the log
   */
  record Found(ArrayNode records, boolean isCut) {}

  AuditPages(ApiClient api) {
    this.api = api;
  }

  /** Starts a search. Every node reads its own log, so it needs no quorum. */
  static ApiRequest request() {
    return new ApiRequest("GET", "audit").local();
  }

  /** Follows the cursor, also past the empty pages that a node's scan limit causes. */
  Found read(ApiRequest search, int limit) {
    ArrayNode records = ApiClient.JSON.createArrayNode();
    String cursor = null;
    do {
      int wanted = Math.min(limit - records.size(), PAGE_RECORDS_MAX);
      JsonNode page = api.json(search.copy().param("limit", wanted).param("cursor", cursor));
      page.path("records").forEach(records::add);
      page.path("silentNodes").forEach(node -> silentNodes.add(node.asText()));
      cursor = page.path("next").textValue();
    } while (cursor != null && records.size() < limit);
    return new Found(records, cursor != null);
  }

  SortedSet<String> silentNodes() {
    return silentNodes;
  }
}
