package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.RecordedRead;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Long-polls an item that always exists, on each node in turn. Runs on one thread. */
final class PollingClient {
  private static final int WAIT_SECONDS = 5;

  private final String name;
  private final List<URI> nodes;
  private final String key;
  private final String path;
  private final MusterClient client;
  private final Queue<RecordedRead> reads;
  private final Queue<String> anomalies;
  private final List<ObservedValue> seen = new ArrayList<>();
  private int node;
  private long stateRevision;
  private String etag = "\"0\"";
  private volatile long endRevision = Long.MAX_VALUE;

  PollingClient(
      String name,
      List<URI> nodes,
      int firstNode,
      String namespace,
      String key,
      MusterClient client,
      Queue<RecordedRead> reads,
      Queue<String> anomalies) {
    this.name = name;
    this.nodes = nodes;
    this.node = firstNode;
    this.key = key;
    this.path = "/api/v1/namespaces/" + namespace + "/configs/" + key;
    this.client = client;
    this.reads = reads;
    this.anomalies = anomalies;
  }

  /** Polls until the workload is over and a response has reached the end revision. */
  void run(BooleanSupplier isFinished) {
    while (!(isFinished.getAsBoolean() && stateRevision >= endRevision)) {
      URI uri = nodes.get(node++ % nodes.size());
      try {
        handleResponse(
            uri,
            client.get(
                uri,
                path,
                "If-None-Match",
                etag,
                "Prefer",
                "wait=" + WAIT_SECONDS,
                "Muster-Min-Revision",
                Long.toString(stateRevision)));
      } catch (IOException e) {
        Await.pause(); // The node is down or paused. Try the next one.
      }
    }
  }

  /** Stops polling once a response has reached this revision. */
  void endAt(long revision) {
    endRevision = revision;
  }

  String name() {
    return name;
  }

  String key() {
    return key;
  }

  /** Returns the received values in order. Call it after the thread has ended. */
  List<ObservedValue> seen() {
    return seen;
  }

  private void handleResponse(URI uri, Response response) {
    switch (response.status()) {
      case 200 -> {
        ObservedValue item =
            new ObservedValue(response.modifiedRevision(), key, TaggedValue.value(response));
        seen.add(item);
        etag = response.etag();
        recordRead(uri, response, item);
      }
      case 304 -> {
        if (!etag.equals(response.etag())) {
          anomalies.add(name + " polled with " + etag + " and got " + response);
        }
        recordRead(uri, response, null);
      }
      case 503 -> Await.pause();
      default -> anomalies.add(name + " got " + response);
    }
  }

  private void recordRead(URI uri, Response response, ObservedValue item) {
    reads.add(new RecordedRead(name, uri.toString(), response.revision(), key, item));
    stateRevision = Math.max(stateRevision, response.revision());
  }
}
