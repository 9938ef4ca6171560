package dev.muster.cluster.robustness;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import java.util.List;

/** Watches the items of a folder, with their contents, through an event stream. */
final class StreamSubscriber extends Subscriber {
  /** Longer than any gap between events on a healthy stream. */
  private static final long SILENT_MILLIS_MAX = 20_000;

  private final String folder;
  private long events;
  private boolean needsList = true;

  StreamSubscriber(SharedContext shared, String name, int home, String folder, List<String> items) {
    super(shared, name, home, false, items);
    this.folder = folder;
  }

  @Override
  void requestChanges() {
    String path = "/namespaces/delivery/configs?content=true&prefix=" + folder + "/";
    if (needsList) {
      send(HttpMethod.GET, path + "&limit=1000", null, this::handleList);
    } else {
      send(
          HttpMethod.GET,
          path,
          null,
          this::handleStream,
          "Accept",
          "text/event-stream",
          "Last-Event-ID",
          Long.toString(storeRevision()));
    }
  }

  private void handleList(HttpClientResponse response, int attempt) {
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
          recordStoreRevision(Long.parseLong(response.getHeader("Muster-Revision")));
          for (Object each : body.toJsonObject().getJsonArray("items")) {
            JsonObject item = (JsonObject) each;
            if (item.getLong("revision") != itemRevisions.get(item.getString("name")).longValue()) {
              recordItemJson(item);
            }
          }
          needsList = false;
          next();
        });
  }

  private void handleStream(HttpClientResponse response, int attempt) {
    if (!isNewest(attempt)) {
      return;
    }
    if (response.statusCode() == 410) {
      needsList = true;
      next();
      return;
    }
    if (response.statusCode() != 200) {
      reportUnexpected(response, attempt);
      return;
    }
    int stream = cancelTimeout();
    scheduleIdleCheck(stream, events);
    RecordParser parser = RecordParser.newDelimited("\n\n", event -> handleEvent(event, stream));
    response.handler(parser);
    response.endHandler(end -> failOver(stream));
    response.exceptionHandler(broken -> failOver(stream));
  }

  private void scheduleIdleCheck(int stream, long eventsBefore) {
    shared
        .vertx()
        .setTimer(
            SILENT_MILLIS_MAX,
            fired -> {
              if (events == eventsBefore) {
                failOver(stream);
              } else if (isNewest(stream)) {
                scheduleIdleCheck(stream, events);
              }
            });
  }

  private void handleEvent(Buffer event, int stream) {
    if (!isNewest(stream)) {
      return;
    }
    events++;
    String type = "";
    String id = "";
    String data = "";
    for (String line : event.toString().split("\n", -1)) {
      if (line.startsWith("event: ")) {
        type = line.substring(7);
      } else if (line.startsWith("id: ")) {
        id = line.substring(4);
      } else if (line.startsWith("data: ")) {
        data = line.substring(6);
      }
    }
    switch (type) {
      case "put" -> recordItemJson(new JsonObject(data));
      case "reset" -> {
        needsList = true;
        next();
        return;
      }
      case "bookmark", "" -> {
        // These concern no item.
      }
      default -> {
        shared.recorder().addViolation(name + " received " + event);
        failOver(stream);
        return;
      }
    }
    if (!id.isEmpty()) {
      recordStoreRevision(Long.parseLong(id));
    }
  }

  private void recordItemJson(JsonObject item) {
    recordItem(item.getString("name"), item.getLong("revision"), item.getString("content"));
  }
}
