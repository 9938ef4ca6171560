package dev.muster.cluster.robustness;

import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/** Watches one item with long polls. */
final class PollSubscriber extends Subscriber {
  private final String item;

  PollSubscriber(SharedContext shared, String name, int home, boolean rotatesNodes, String item) {
    super(shared, name, home, rotatesNodes, List.of(item));
    this.item = item;
  }

  @Override
  void requestChanges() {
    send(
        HttpMethod.GET,
        "/namespaces/delivery/configs/" + item,
        null,
        this::handleResponse,
        "If-None-Match",
        "\"" + itemRevisions.get(item) + "\"",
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
          int status = response.statusCode();
          if (status != 200 && status != 304) {
            reportUnexpected(response, attempt);
            return;
          }
          recordStoreRevision(Long.parseLong(response.getHeader("Muster-Revision")));
          if (status == 200) {
            long revision = Long.parseLong(response.getHeader("ETag").replace("\"", ""));
            recordItem(item, revision, body.toString());
          }
          next();
        });
  }
}
