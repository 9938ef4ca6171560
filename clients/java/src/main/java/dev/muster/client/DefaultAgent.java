package dev.muster.client;

import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Call;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives the {@code muster} command access to the parts of a client. */
final class DefaultAgent implements Agent {
  private static final String PAGE_SIZE = Integer.toString(Limits.INSTANCE_PAGE_SIZE);
  private static final long END_TIMEOUT_MILLIS = 1_000;

  private final Muster client;
  private final Muster.ClientContext context;
  private final FeedRequests requests;
  private volatile boolean hasEnded;

  DefaultAgent(Muster client, boolean prefersLocal) {
    this.client = client;
    this.context = client.context;
    // A server that cannot serve a canary replaces the client's reports with a failure.
    this.requests = new FeedRequests(context, prefersLocal, client.reports::invalidateAll);
  }

  @Override
  public Muster client() {
    return client;
  }

  @Override
  public String cluster() {
    return context.calls().cluster().identity();
  }

  @Override
  public byte[] applications() {
    return requests.read(FeedRequests.anonymous(requests.path("/applications")), true).body();
  }

  @Override
  public Configuration effective(String app, Map<String, String> parameters) {
    String path = "/effective/" + ApiPaths.encode(app, "");
    return new EffectiveFeed(requests, app, path(path, parameters, "labels", context.labels()));
  }

  @Override
  public Feed<SortedMap<String, ResourceSnapshot>> folder(String prefix) {
    return new FolderFeed(requests, path("/configs", Map.of("prefix", prefix), "limit", PAGE_SIZE));
  }

  @Override
  public Feed<SortedMap<String, ResourceSnapshot>> items(List<String> names) {
    return new ItemsFeed(requests, names);
  }

  @Override
  public Feed<ResourceSnapshot> instances(
      String service, Map<String, String> filters, @Nullable String subscriber) {
    String path = "/services/" + ApiPaths.encode(service, "") + "/instances";
    var feed =
        new InstanceFeed(
            requests, path(path, filters, "limit", PAGE_SIZE), Objects.toString(subscriber, ""));
    if (subscriber != null) {
      feed.staySubscribed();
    }
    if (context.clientName().equals(subscriber)) {
      client.watches.services.add(service);
    }
    return feed;
  }

  /** Returns a path in the namespace with the parameters and one more, except the empty ones. */
  private String path(String resource, Map<String, String> parameters, String name, String value) {
    Map<String, String> all = new TreeMap<>(parameters);
    all.put(name, value);
    return all.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> each.getKey() + "=" + ApiPaths.encode(each.getValue(), ""))
        .collect(Collectors.joining("&", requests.path(resource) + "?", ""));
  }

  @Override
  public boolean awaitChange(List<CompletableFuture<Boolean>> polls) throws InterruptedException {
    LongSupplier pauseMillis = context.timer().countdown(Limits.IDLE_POLL_MILLIS_MIN);
    try {
      CompletableFuture<?> first =
          CompletableFuture.anyOf(polls.toArray(CompletableFuture<?>[]::new));
      if (Futures.join(first).equals(true)) {
        return true;
      }
    } finally {
      polls.forEach(poll -> poll.cancel(true));
    }
    Thread.sleep(Math.max(0, pauseMillis.getAsLong()));
    return false;
  }

  @Override
  public void report(String cluster, String item, long revision, Verdict verdict) {
    if (cluster.equals(cluster())) {
      client.reports.report(this, cluster, item, revision, verdict);
    }
  }

  @Override
  public Runnable allowRestarts(String app, RestartOptions options, Restartable program) {
    var server =
        new ConsentRequests(
            context,
            app,
            () -> new RestartFacts(program.startedWithCanary(), false, program.losesKeys()),
            program::settledMillis,
            client.sessions,
            program);
    RestartConsent consent =
        client.newConsent(server.onlyIf(program::canRestart), options, program);
    consent.start();
    return consent::close;
  }

  @Override
  public BooleanSupplier monitor(Held lock) {
    var monitor = new LockMonitor(lock);
    Futures.join(monitor.check());
    return monitor::isValid;
  }

  @Override
  public void markEnded() {
    hasEnded = true;
  }

  @Override
  public void close() {
    client.reports.flush();
    client
        .reports
        .whenSent()
        .completeOnTimeout(null, context.closeWaitMillis(), TimeUnit.MILLISECONDS)
        .join();
    boolean isKnown = context.calls().cluster().newestRevision(cluster()) > 0;
    if (hasEnded && isKnown) {
      sendEnd();
    }
    client.close();
  }

  /** Ignores a failure, because the servers then conclude the end from the client's silence. */
  private void sendEnd() {
    String path = requests.path("/processes/" + ApiPaths.encode(context.clientName(), ""));
    context
        .calls()
        .tryEachServer(
            Call.write("DELETE", path, null, true),
            Math.min(END_TIMEOUT_MILLIS, context.closeWaitMillis()))
        .handle((response, failure) -> null)
        .join();
  }
}
