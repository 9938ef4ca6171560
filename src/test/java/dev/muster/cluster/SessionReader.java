package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.RecordedRead;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Queue;

/** Reads from each node in turn, with its latest revision as the minimum. Not thread-safe. */
final class SessionReader {
  private final String name;
  private final List<URI> nodes;
  private final String items;
  private final MusterClient client;
  private final Queue<RecordedRead> reads;
  private final Queue<String> anomalies;
  private int node;
  private long seen;

  SessionReader(
      String name,
      List<URI> nodes,
      int firstNode,
      String namespace,
      MusterClient client,
      Queue<RecordedRead> reads,
      Queue<String> anomalies) {
    this.name = name;
    this.nodes = nodes;
    this.node = firstNode;
    this.items = "/api/v1/namespaces/" + namespace + "/configs/";
    this.client = client;
    this.reads = reads;
    this.anomalies = anomalies;
  }

  void read(String key) {
    URI uri = nodes.get(node++ % nodes.size());
    try {
      Response response = client.get(uri, items + key, "Muster-Min-Revision", Long.toString(seen));
      if (response.status() == 503) {
        return;
      }
      if (response.status() != 200 && !response.code().equals("unknown-item")) {
        anomalies.add(name + " got " + response);
        return;
      }
      ObservedValue item =
          response.status() == 200
              ? new ObservedValue(response.modifiedRevision(), key, TaggedValue.value(response))
              : null;
      reads.add(new RecordedRead(name, uri.toString(), response.revision(), key, item));
      seen = Math.max(seen, response.revision());
    } catch (IOException e) {
      Await.pause(); // The node is down or paused. The next read uses another one.
    }
  }
}
