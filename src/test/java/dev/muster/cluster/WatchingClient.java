package dev.muster.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.WatchHistory;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Watches all items of a namespace through server-sent events. Resumes on the next node after a
 * failure. Runs on one thread.
 */
public final class WatchingClient {
  private static final int GONE = 410;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String name;
  private final List<URI> nodes;
  private final String path;
  private final MusterClient client;
  private final List<WatchHistory> ended = new ArrayList<>();
  private final List<ObservedValue> seen = new ArrayList<>();
  private long after;
  private int node;
  private int resumeFailures;
  private volatile long lastRevision;
  private volatile EventStream open;
  private volatile long endRevision = Long.MAX_VALUE;

  public WatchingClient(
      String name,
      List<URI> nodes,
      int firstNode,
      String namespace,
      long after,
      MusterClient client) {
    this.client = client;
    this.name = name;
    this.nodes = nodes;
    this.node = firstNode;
    this.path = "/api/v1/namespaces/" + namespace + "/configs";
    this.after = after;
    this.lastRevision = after;
  }

  String name() {
    return name;
  }

  /** Watches until it reaches the end revision. */
  public void run() {
    while (lastRevision < endRevision) {
      URI uri = nodes.get(node++ % nodes.size()).resolve(path);
      try (EventStream stream = new EventStream(uri, Long.toString(lastRevision))) {
        open = stream;
        listen(stream);
      } catch (EventStream.StreamRejectedException e) {
        resumeFailures += e.status == GONE ? 1 : 0;
        Await.pause();
      } catch (IOException e) {
        Await.pause(); // The node is down or paused. Resume on the next one.
      }
      if (resumeFailures >= nodes.size()) {
        resynchronize(uri);
      }
    }
  }

  /** Restarts the watch from the current revision, because no node retains the missed events. */
  private void resynchronize(URI uri) {
    try {
      MusterClient.Response response =
          client.get(uri, path + "?limit=1", "Muster-Min-Revision", Long.toString(lastRevision));
      if (response.status() == 200) {
        ended.add(new WatchHistory(name, "", after, lastRevision, seen));
        seen.clear();
        after = response.revision();
        lastRevision = after;
        resumeFailures = 0;
      }
    } catch (IOException e) {
      Await.pause();
    }
  }

  /** Stops the watch once it reaches this revision. */
  public void endAt(long revision) {
    endRevision = revision;
    EventStream stream = open;
    if (lastRevision >= revision && stream != null) {
      stream.close(); // No further event would wake the reader.
    }
  }

  /**
   * Returns the received events, in one entry per restart of the watch. Call it after the thread
   * has ended.
   */
  public List<WatchHistory> watched() {
    List<WatchHistory> all = new ArrayList<>(ended);
    all.add(new WatchHistory(name, "", after, lastRevision, seen));
    return all;
  }

  private void listen(EventStream stream) throws IOException {
    for (EventStream.Event event = stream.next(); event != null; event = stream.next()) {
      switch (event.type()) {
        case "put" -> recordEvent(event, false);
        case "delete" -> recordEvent(event, true);
        case "bookmark" -> lastRevision = Math.max(lastRevision, Long.parseLong(event.id()));
        case "reset" -> {
          resumeFailures++;
          return;
        }
        default -> throw new AssertionError(name + " received " + event);
      }
      if (lastRevision >= endRevision) {
        return;
      }
    }
  }

  private void recordEvent(EventStream.Event event, boolean deleted)
      throws JsonProcessingException {
    JsonNode data = JSON.readTree(event.data());
    long revision = Long.parseLong(event.id());
    String value = deleted ? null : TaggedValue.value(data.path("contentType").asText());
    seen.add(new ObservedValue(revision, data.path("name").asText(), value));
    lastRevision = revision;
    resumeFailures = 0;
  }
}
