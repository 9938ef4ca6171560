package dev.muster.store.replicated.peer;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** In-process peers that handle requests on the sender's thread. */
@SuppressWarnings("this-escape")
public class MemoryPeers implements Peers {
  private final String self;
  private final Map<String, MemoryPeers> network;
  private final Set<String> hanging = ConcurrentHashMap.newKeySet();
  private final Map<Topic, Function<byte[], CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();

  /** Creates a node in a new network. */
  public MemoryPeers(String self) {
    this(self, new ConcurrentHashMap<>());
  }

  /** Creates a node in an existing network. */
  public MemoryPeers(String self, Map<String, MemoryPeers> network) {
    this.self = self;
    this.network = network;
    network.put(self, this);
  }

  /** Adds another node to this network. */
  public MemoryPeers join(String name) {
    return new MemoryPeers(name, network);
  }

  /** Makes this node unreachable. */
  public void leave() {
    network.remove(self);
  }

  /** Makes this node stay reachable but stop responding, or respond again. */
  public void hang(boolean on) {
    for (MemoryPeers each : network.values()) {
      if (on) {
        each.hanging.add(self);
      } else {
        each.hanging.remove(self);
      }
    }
  }

  @Override
  public String self() {
    return self;
  }

  @Override
  public SortedSet<String> reachable() {
    return new TreeSet<>(network.keySet());
  }

  @Override
  public CompletableFuture<byte[]> request(
      String node, Topic topic, byte[] request, Duration timeout) {
    MemoryPeers target = network.get(node);
    if (target == null) {
      return fail(node, PeerRequestException.Reason.UNREACHABLE);
    }
    Function<byte[], CompletableFuture<byte[]>> handler = target.handlers.get(topic);
    if (handler == null) {
      return fail(node, PeerRequestException.Reason.UNSUPPORTED);
    }
    // Only hanging nodes time out, so that a busy machine cannot fail a test.
    CompletableFuture<byte[]> response =
        hanging.contains(node)
            ? new CompletableFuture<byte[]>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            : handler.apply(request);
    return response.exceptionally(failed -> {
      throw new PeerRequestException(node, PeerRequestException.Reason.TIMEOUT);
    });
  }

  private static CompletableFuture<byte[]> fail(String node, PeerRequestException.Reason reason) {
    return CompletableFuture.failedFuture(new PeerRequestException(node, reason));
  }

  @Override
  public void onRequest(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
    handlers.put(topic, handler);
  }
}
