package dev.muster.cluster.robustness;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Watches several items with batch polls. */
final class BatchSubscriber extends Subscriber {
  BatchSubscriber(
      SharedContext shared, String name, int home, boolean rotatesNodes, List<String> items) {
    super(shared, name, home, rotatesNodes, items);
  }

  @Override
  void requestChanges() {
    JsonArray items = new JsonArray();
    itemRevisions.forEach((item, revision) ->
        items.add(
            new JsonObject()
                .put("namespace", "delivery")
                .put("name", item)
                .put("revision", revision)));
    Buffer body =
        new JsonObject()
            .put("revision", storeRevision())
            .put("content", true)
            .put("items", items)
            .toBuffer();
    send(
        HttpMethod.POST,
        "/poll",
        body,
        this::handleResponse,
        "Content-Type",
        "application/json",
        "Prefer",
        "wait=" + WAIT_SECONDS);
  }

  private void handleResponse(HttpClientResponse response, int attempt) {
    response
        .body()
        .onFailure(failure -> failOver(attempt))
        .onSuccess(body -> {
          if (!isNewest(attempt)) {
            return;
          }
          if (response.statusCode() != 200) {
            reportUnexpected(response, attempt);
            return;
          }
          JsonObject json = body.toJsonObject();
          recordStoreRevision(json.getLong("revision"));
          for (Object each : json.getJsonArray("changed")) {
            JsonObject item = (JsonObject) each;
            recordItem(item.getString("name"), item.getLong("revision"), item.getString("content"));
          }
          next();
        });
  }
}
