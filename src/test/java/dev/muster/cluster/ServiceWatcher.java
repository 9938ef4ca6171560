package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records the event stream of one service's instances. Resumes on the next node after a failure.
 * One thread runs it, and any thread may read the results.
 */
final class ServiceWatcher implements Runnable, AutoCloseable {
  private static final int GONE = 410;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Fleet.Service service;
  private final List<URI> nodes;
  private final Queue<InstanceEvent> events = new ConcurrentLinkedQueue<>();
  private int node;
  private int resumeFailures;
  private volatile long lastRevision;
  private volatile boolean closed;
  private volatile EventStream open;
  private volatile String failure;

  /**
   * An event of an instance.
   *
   * @param change {@code created}, {@code deleted}, or the new health status
   * @param nanos when the event arrived, by {@link System#nanoTime}
   */
  record InstanceEvent(Fleet.Service service, String id, String change, long nanos) {
    @Override
    public String toString() {
      return service.namespace() + "/" + service.name() + "/" + id + " " + change;
    }
  }

  /** Creates a watcher for the changes after the given revision. */
  ServiceWatcher(Fleet.Service service, List<URI> nodes, int firstNode, long after) {
    this.service = service;
    this.nodes = nodes;
    this.node = firstNode;
    this.lastRevision = after;
  }

  Fleet.Service service() {
    return service;
  }

  /** Returns the received events in order. */
  List<InstanceEvent> events() {
    return List.copyOf(events);
  }

  /** Returns the revision up to which all events were received. Fails if the watch has failed. */
  long lastRevision() {
    if (failure != null) {
      throw new AssertionError(service + " cannot be watched: " + failure);
    }
    return lastRevision;
  }

  @Override
  public void run() {
    while (!closed && failure == null) {
      URI uri = nodes.get(node++ % nodes.size()).resolve(service.path() + "/instances");
      try (EventStream stream = new EventStream(uri, Long.toString(lastRevision))) {
        open = stream;
        listen(stream);
      } catch (EventStream.StreamRejectedException e) {
        handleResumeFailure(e.status == GONE, e.getMessage());
        Await.pause();
      } catch (IOException e) {
        Await.pause(); // The node is down or paused. Resume on the next one.
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    EventStream stream = open;
    if (stream != null) {
      stream.close();
    }
  }

  /** Fails the watch once no node retains the events that it needs. */
  private void handleResumeFailure(boolean isGone, String reason) {
    resumeFailures = isGone ? resumeFailures + 1 : resumeFailures;
    if (resumeFailures > nodes.size()) {
      failure = reason;
    }
  }

  private void listen(EventStream stream) throws IOException {
    for (EventStream.Event event = stream.next(); event != null && !closed; event = stream.next()) {
      JsonNode data = JSON.readTree(event.data());
      switch (event.type()) {
        case "created", "deleted" -> recordEvent(data, event.type());
        case "changed" -> recordEvent(data, data.path("health").asText());
        case "service", "bookmark" -> {
          // These concern no instance.
        }
        case "reset" -> {
          handleResumeFailure(true, event.toString());
          return;
        }
        default -> failure = event.toString();
      }
      lastRevision = Math.max(lastRevision, Long.parseLong(event.id()));
      resumeFailures = 0;
    }
  }

  private void recordEvent(JsonNode data, String change) {
    events.add(new InstanceEvent(service, data.path("id").asText(), change, System.nanoTime()));
  }
}
