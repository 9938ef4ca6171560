package dev.muster.cli.sync;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.concurrent.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the lists of instances that the templates use.
 *
 * <p>A drain waits until each subscriber has sent a newer ETag in {@code If-None-Match}. Every
 * request therefore carries the ETag of the list that the program has loaded, and never that of a
 * list that was only read. Until the first reload that ETag is "0", because the program may still
 * run with any old file.
 */
final class InstanceLists implements AutoCloseable {
  /** A service, and the parameters that filter its instances. */
  record Query(String service, Map<String, String> filters) {}

  /**
   * The waits between a change and its confirmation.
   *
   * @param quiet how long the lists must stay the same before they are used
   * @param quietMax how long an update waits for that
   * @param reload how long a program needs to act on the signal that a reload command sends
   * @param registration how long instances need to register again, once the address leads to
   *     another cluster
   * @param keepAlive the time between requests during an update. The server forgets a subscriber
   *     after 65 seconds, and a check, a lock and a reload can take longer
   */
  record Pace(
      Duration quiet,
      Duration quietMax,
      Duration reload,
      Duration registration,
      Duration keepAlive) {
    static final Pace DEFAULT =
        new Pace(
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Duration.ofSeconds(15),
            Duration.ofSeconds(15));
  }

  private record Listing(String etag, List<JsonNode> instances) {
    /** The server's list of a service that it does not know. */
    static final Listing ABSENT = new Listing("\"0\"", List.of());
  }

  private static final class Watch {
    volatile Listing applied = Listing.ABSENT;
    Listing latest = Listing.ABSENT;
    boolean wasApplied;
  }

  private final ApiClient api;
  private final ConnectionOptions connection;
  private final @Nullable String subscriber;
  private final Pace pace;
  private final Map<Query, Watch> watches = new ConcurrentHashMap<>();
  private final Scheduler keepAlive = new Scheduler("muster-subscriber");
  private volatile boolean isUpdating;

  /** The cluster that the ETags belong to. */
  private volatile String cluster = "";

  /**
   * Creates the lists.
   *
   * @param client the start of the subscriber's name, or null if drains must not wait for this
   *     process. The rest is random, because hosts with one name would confirm for each other
   */
  InstanceLists(ApiClient api, ConnectionOptions connection, @Nullable String client, Pace pace) {
    this.api = api;
    this.connection = connection;
    this.subscriber =
        client == null ? null : client + "-" + UUID.randomUUID().toString().substring(0, 8);
    this.pace = pace;
    if (subscriber != null) {
      keepAlive.repeat(pace.keepAlive, this::staySubscribed);
    }
  }

  /** Starts an update: reads all lists again, until they have stopped changing. */
  void refresh() throws IOException, InterruptedException {
    isUpdating = true;
    if (!cluster.isEmpty() && !cluster.equals(api.cluster())) {
      watches.clear();
      cluster = "";
      Thread.sleep(pace.registration.toMillis());
    }
    long deadlineNanos = System.nanoTime() + pace.quietMax.toNanos();
    while (readAll() && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(pace.quiet.toMillis());
    }
  }

  /** Returns the instances as the server lists them. The first use of a query reads its list. */
  List<JsonNode> get(Query query) throws IOException {
    Watch watch = watches.get(query);
    if (watch == null) {
      watch = new Watch();
      watch.latest = read(query, watch.applied);
      watches.put(query, watch);
    }
    return watch.latest.instances;
  }

  /** Returns whether the server does not know the query's service. */
  boolean isAbsent(Query query) {
    Watch watch = watches.get(query);
    return watch == null || watch.latest.etag.equals(Listing.ABSENT.etag);
  }

  /** Returns whether the program has loaded a list of this query from the current cluster. */
  boolean wasApplied(Query query) {
    Watch watch = watches.get(query);
    return watch != null && watch.wasApplied;
  }

  /**
   * Ends an update: the program has the latest lists of these queries, and uses no others. The next
   * request confirms them.
   *
   * @param hasReloaded whether the program may still be loading them
   */
  void markApplied(Set<Query> used, boolean hasReloaded) throws InterruptedException {
    if (hasReloaded && subscriber != null) {
      Thread.sleep(pace.reload.toMillis());
    }
    watches.keySet().retainAll(used);
    for (Watch watch : watches.values()) {
      watch.applied = watch.latest;
      watch.wasApplied = true;
    }
    isUpdating = false;
  }

  /** Returns a long poll for each list. It ends once the list differs from the applied one. */
  List<Callable<Boolean>> polls() {
    List<Callable<Boolean>> polls = new ArrayList<>();
    watches.forEach((query, watch) ->
        polls.add(() -> api.isModified(subscribed(query).waiting(30), watch.applied.etag)));
    return polls;
  }

  /** Returns whether any list has changed since it was last read. */
  private boolean readAll() throws IOException {
    boolean hasChanged = false;
    for (var entry : watches.entrySet()) {
      Watch watch = entry.getValue();
      Listing next = read(entry.getKey(), watch.applied);
      hasChanged |= !next.instances.equals(watch.latest.instances);
      watch.latest = next;
    }
    return hasChanged;
  }

  /**
   * Reads all pages of a list. The ETag is that of the first page, so a change between two pages
   * ends the next poll at once, and is not confirmed before it has been read.
   */
  private Listing read(Query query, Listing applied) throws IOException {
    var response =
        api.send(
            subscribed(query).header("If-None-Match", subscriber == null ? null : applied.etag));
    if (!cluster.isEmpty() && !cluster.equals(api.cluster())) {
      response.body().close();
      throw new CliException("The servers now belong to another cluster.");
    }
    cluster = api.cluster();
    if (response.statusCode() == 304) {
      response.body().close();
      return applied;
    }
    List<JsonNode> instances = new ArrayList<>();
    JsonNode page = ApiClient.json(response);
    page.path("instances").forEach(instances::add);
    while (page.hasNonNull("next")) {
      page = api.json(request(query).param("cursor", page.path("next").asText()));
      page.path("instances").forEach(instances::add);
    }
    return new Listing(ApiClient.etag(response), instances);
  }

  private void staySubscribed() {
    for (var entry : watches.entrySet()) {
      try {
        if (isUpdating && cluster.equals(api.cluster())) {
          api.isModified(subscribed(entry.getKey()).local(), entry.getValue().applied.etag);
        }
      } catch (CliException | IOException expected) {
        // The update meets the same failure, and reports it.
      }
    }
  }

  private ApiRequest subscribed(Query query) {
    return request(query).header("Muster-Client", subscriber);
  }

  private ApiRequest request(Query query) {
    ApiRequest request = connection.request("GET", "services", query.service, "instances");
    query.filters.forEach(request::param);
    return request;
  }

  /** Does not unsubscribe: the program still uses its lists, also while this process restarts. */
  @Override
  public void close() {
    keepAlive.shutdownNow();
  }
}
