package dev.muster.client;

import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The instances of a service.
 *
 * <p>A drain waits until each subscriber has sent a newer ETag in {@code If-None-Match}. Every
 * request therefore carries the ETag of the confirmed list, and never that of a list that was only
 * read. Until the first confirmation that ETag is 0, because the program may have any old list.
 */
final class InstanceFeed implements Feed<ResourceSnapshot> {
  /** The server's list of a service that it does not know. */
  private static final ResourceSnapshot UNKNOWN = ResourceSnapshot.absent("", 0);

  private final FeedRequests requests;
  private final String path;
  private final String subscriber;
  private ResourceSnapshot latest = UNKNOWN;
  private volatile ResourceSnapshot confirmed = UNKNOWN;
  private volatile CompletableFuture<Boolean> lastPoll = CompletableFuture.completedFuture(false);
  private Timer.Task keepAlive = () -> {};
  private boolean isClosed;

  /** Takes an empty name for a feed that is only read, and that drains must not wait for. */
  InstanceFeed(FeedRequests requests, String path, String subscriber) {
    this.requests = requests;
    this.path = path;
    this.subscriber = subscriber;
  }

  /**
   * Repeats a request while no poll is open. The servers forget a silent subscriber after about two
   * polls, and the program can take longer to load a list.
   */
  synchronized void staySubscribed() {
    Muster.ClientContext context = requests.context();
    Runnable renew =
        () -> {
          if (lastPoll.isDone()) {
            var unused = context.calls().tryEachServer(request(confirmedHere()));
          }
          staySubscribed();
        };
    if (!isClosed) {
      keepAlive = context.timer().after(context.pollWaitSeconds() * 1_000L / 2, renew);
    }
  }

  @Override
  public ResourceSnapshot read(boolean isLocal) {
    ResourceSnapshot known = confirmedHere();
    ApiResponse response = requests.read(request(known), isLocal);
    latest = response.status() == 304 ? known : requests.readPages(path, response);
    return latest;
  }

  @Override
  public void confirm() {
    confirmed = latest;
  }

  /** The poll ends once the list differs from the confirmed one. */
  @Override
  public List<CompletableFuture<Boolean>> poll() {
    lastPoll = requests.poll(request(confirmedHere()));
    return List.of(lastPoll);
  }

  private ResourceSnapshot confirmedHere() {
    ResourceSnapshot list = confirmed;
    return requests.isFromThisCluster(list) ? list : UNKNOWN;
  }

  private Call request(ResourceSnapshot known) {
    if (subscriber.isEmpty()) {
      return FeedRequests.anonymous(path); // An ETag alone would subscribe the host's address.
    }
    Call call = Call.get(path).withHeader(Call.CLIENT, subscriber).unlessAt(known.modified());
    return known.exists() ? call.inCluster(known.cluster()) : call;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    keepAlive.cancel();
  }
}
