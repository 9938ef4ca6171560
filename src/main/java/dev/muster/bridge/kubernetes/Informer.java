package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.concurrent.Threads;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a reduced copy of the objects of one kind, by listing them and then watching from the
 * list's resource version.
 *
 * <p>Any failure ends the watch, including {@code 410 Gone}. The next call of {@link #current} then
 * lists again, so a caller gets either current objects or the reason why there are none.
 */
final class Informer<T> {
  private static final int PAGE_OBJECTS = 250;

  /** The server ends each watch after this time. The next one is authorized again. */
  private static final int WATCH_SECONDS = 20;

  private static final Duration SILENCE_MAX = Duration.ofSeconds(WATCH_SECONDS + 5);

  private final Supplier<RemoteServer> server;
  private final String path;
  private final Function<JsonNode, T> reduce;
  private final ToLongFunction<T> heapBytes;

  /** Null unless the informer has been told to watch. */
  private volatile @Nullable Runnable onChange;

  /** Guarded by this, as is {@link #isClosed}. */
  private @Nullable Watch watch;

  private boolean isClosed;

  /**
   * Creates an informer without connecting.
   *
   * @param collection the encoded path of the objects
   * @param reduce keeps the fields of an object that matter. A change of other fields wakes nobody.
   */
  Informer(
      Supplier<RemoteServer> server,
      String collection,
      String labelSelector,
      Function<JsonNode, T> reduce,
      ToLongFunction<T> heapBytes) {
    this.server = server;
    this.path = collection + RemoteServer.encode("?labelSelector=%s", labelSelector);
    this.reduce = reduce;
    this.heapBytes = heapBytes;
  }

  void watch(Runnable onChange) {
    this.onChange = onChange;
  }

  /**
   * Returns the objects in the order of their names. Must run in a fetch, and on one thread at a
   * time. Blocks if no watch is running.
   *
   * @throws RemoteException if the objects cannot be listed or watched
   */
  List<T> current() {
    Watch running = running();
    if (running == null) {
      running = list();
      if (start(running)) {
        RemoteException failure = running.opening.join();
        if (failure != null) {
          throw failure;
        }
      }
    }
    return List.copyOf(running.objects.values());
  }

  synchronized void close() {
    isClosed = true;
    if (watch != null) {
      watch.thread.interrupt();
    }
  }

  private synchronized @Nullable Watch running() {
    return watch == null || watch.hasEnded ? null : watch;
  }

  private synchronized boolean start(Watch listed) {
    if (isClosed || onChange == null) {
      return false;
    }
    watch = listed;
    listed.thread.start();
    return true;
  }

  private Watch list() {
    var listed = new Watch();
    String next = "";
    do {
      RemoteResponse page =
          server
              .get()
              .send(
                  "GET",
                  path + RemoteServer.encode("&limit=%s&continue=%s", PAGE_OBJECTS, next),
                  "");
      page.forEach(
          List.of("items"),
          object -> {
            T reduced = reduce.apply(object);
            Heap.FETCHES.current().charge(heapBytes.applyAsLong(reduced));
            listed.objects.put(object.at("/metadata/name").asText(), reduced);
          });
      List<JsonNode> metadata = new ArrayList<>();
      page.forEach(List.of("metadata"), metadata::add);
      String following = metadata.isEmpty() ? "" : metadata.get(0).path("continue").asText();
      if (metadata.isEmpty() || (!next.isEmpty() && following.equals(next))) {
        throw page.failure("a page that does not say where the list continues");
      }
      listed.resourceVersion = metadata.get(0).path("resourceVersion").asText();
      next = following;
      page.release();
    } while (!next.isEmpty());
    return listed;
  }

  /** The objects of one list, and the thread that applies their changes. */
  private final class Watch {
    final SortedMap<String, T> objects = new ConcurrentSkipListMap<>();
    final Thread thread = Threads.create("muster-kubernetes-watch", this::run);

    /** Yields null once the server has accepted the watch, or else the failure. */
    final CompletableFuture<@Nullable RemoteException> opening = new CompletableFuture<>();

    String resourceVersion = "";
    volatile boolean hasEnded;

    private void run() {
      var failure = new RemoteException("The watch of " + path.split("\\?", 2)[0] + " failed");
      try {
        long startNanos;
        do { // A server that ends each watch at once would otherwise be asked without a pause.
          startNanos = System.nanoTime();
          String query =
              RemoteServer.encode(
                  "&watch=true&allowWatchBookmarks=true&timeoutSeconds=%s&resourceVersion=%s",
                  WATCH_SECONDS, resourceVersion);
          server.get().stream(
              path + query,
              SILENCE_MAX,
              () -> opening.complete(null),
              line -> apply(line.json("")));
        } while (System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(1));
      } catch (RemoteException ended) {
        failure = new RemoteException("Cannot watch: " + ended.getMessage(), ended.status());
      } catch (FetchMemory.TooLargeException ended) {
        failure = new RemoteException("Cannot watch: " + ended.getMessage());
      } finally {
        hasEnded = true;
        opening.complete(failure);
      }
    }

    private void apply(JsonNode event) {
      JsonNode object = event.path("object");
      String name = object.at("/metadata/name").asText();
      boolean hasChanged =
          switch (event.path("type").asText()) {
            case "ADDED", "MODIFIED" -> {
              T reduced = reduce.apply(object);
              yield !reduced.equals(objects.put(name, reduced));
            }
            case "DELETED" -> objects.remove(name) != null;
            case "BOOKMARK" -> false;
            default -> throw new RemoteException("Status " + object.path("code").asInt());
          };
      resourceVersion = object.at("/metadata/resourceVersion").asText();
      if (hasChanged) {
        Objects.requireNonNull(onChange).run();
      }
    }
  }
}
