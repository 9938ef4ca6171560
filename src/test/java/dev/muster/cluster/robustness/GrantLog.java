package dev.muster.cluster.robustness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.EventStream;
import dev.muster.cluster.robustness.ContentionChecker.ResourceEvent;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the event stream of a lock, an election or a semaphore. Resumes on the next node after a
 * failure. Runs on one thread.
 */
final class GrantLog implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<URI> nodes;
  private final String base;
  private final String resource;
  private final List<ResourceEvent> events = new ArrayList<>();
  private int node;
  private long lastRevision;
  private volatile EventStream open;
  private volatile long endRevision = Long.MAX_VALUE;

  GrantLog(List<URI> nodes, int firstNode, String base, String resource, long after) {
    this.nodes = nodes;
    this.node = firstNode;
    this.base = base;
    this.resource = resource;
    this.lastRevision = after;
  }

  String resource() {
    return resource;
  }

  /** Returns the events in order. Call it after the thread has ended. */
  List<ResourceEvent> events() {
    return events;
  }

  /** Stops at this revision, which must have an event for this resource. */
  void endAt(long revision) {
    endRevision = revision;
  }

  void run() {
    while (lastRevision < endRevision) {
      URI uri = nodes.get(node++ % nodes.size()).resolve(base + resource);
      try (EventStream stream = new EventStream(uri, Long.toString(lastRevision))) {
        open = stream;
        listen(stream);
      } catch (IOException e) {
        Await.pause(); // The node is down or paused. Resume on the next one.
      }
    }
  }

  private void listen(EventStream stream) throws IOException {
    // Only a revision's last event has an id, so a partly received revision is sent again.
    events.removeIf(event -> event.revision() > lastRevision);
    for (EventStream.Event event = stream.next(); event != null; event = stream.next()) {
      if (event.type().equals("reset")) {
        throw new AssertionError(resource + ": the server no longer has the events, " + event);
      }
      if (!event.type().equals("bookmark")) {
        events.add(toResourceEvent(event));
      }
      if (!event.id().isEmpty()) {
        lastRevision = Math.max(lastRevision, Long.parseLong(event.id()));
      }
      if (lastRevision >= endRevision) {
        return;
      }
    }
  }

  private static ResourceEvent toResourceEvent(EventStream.Event event) throws IOException {
    JsonNode data = JSON.readTree(event.data());
    int permits =
        data.has("mode")
            ? data.path("mode").asText().equals("write")
                ? Contention.WRITE_LOCK_PERMITS
                : Contention.READ_LOCK_PERMITS
            : data.path("permits").asInt(1);
    long token = data.path(data.has("term") ? "term" : "token").asLong(-1);
    return new ResourceEvent(
        event.type(),
        data.path("session").asText(),
        permits,
        token,
        data.path("revision").asLong(),
        System.nanoTime());
  }

  @Override
  public void close() {
    EventStream stream = open;
    endRevision = 0;
    if (stream != null) {
      stream.close();
    }
  }
}
