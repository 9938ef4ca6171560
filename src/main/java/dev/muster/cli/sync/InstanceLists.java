package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.client.MusterException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Follows the lists of instances that files are made from, and paces their confirmations. */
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
   */
  record Pace(Duration quiet, Duration quietMax, Duration reload, Duration registration) {
    static final Pace DEFAULT =
        new Pace(
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Duration.ofSeconds(15));
  }

  private static final class Watch {
    final Feed<ResourceSnapshot> feed;
    List<JsonNode> instances = List.of();
    boolean isAbsent = true;
    boolean wasApplied;

    Watch(Feed<ResourceSnapshot> feed) {
      this.feed = feed;
    }
  }

  private final Agent agent;
  private final @Nullable String subscriber;
  private final Pace pace;
  private final Map<Query, Watch> watches = new HashMap<>();

  /** The cluster that the lists belong to. */
  private String cluster = "";

  private boolean hasApplied;

  /** Takes the name that drains wait for, or null if they must not wait for this process. */
  InstanceLists(Agent agent, @Nullable String subscriber, Pace pace) {
    this.agent = agent;
    this.subscriber = subscriber;
    this.pace = pace;
  }

  /** Starts an update: reads all lists again, until they have stopped changing. */
  void refresh() throws InterruptedException {
    if (!cluster.isEmpty() && !cluster.equals(agent.cluster())) {
      retainOnly(Set.of());
      cluster = "";
      hasApplied = false;
      Thread.sleep(pace.registration);
    }
    long deadlineNanos = System.nanoTime() + pace.quietMax.toNanos();
    while (readAll() && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(pace.quiet);
    }
  }

  /** Returns the instances as the server lists them. The first use of a query reads its list. */
  List<JsonNode> get(Query query) {
    Watch watch = watches.get(query);
    if (watch == null) {
      watch = new Watch(agent.instances(query.service, query.filters, subscriber));
      try {
        read(watch);
      } catch (CliException | MusterException e) {
        watch.feed.close();
        throw CliException.of(e);
      }
      watches.put(query, watch);
    }
    return watch.instances;
  }

  /** Returns whether the server does not know the query's service. */
  boolean isAbsent(Query query) {
    Watch watch = watches.get(query);
    return watch == null || watch.isAbsent;
  }

  /** Returns whether an update from the current cluster has ended. */
  boolean hasApplied() {
    return hasApplied;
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
    retainOnly(used);
    hasApplied = true;
    for (Watch watch : watches.values()) {
      watch.feed.confirm();
      watch.wasApplied = true;
    }
  }

  /** Starts a long poll for each list. It ends once the list differs from the applied one. */
  List<CompletableFuture<Boolean>> poll() {
    return watches.values().stream().flatMap(watch -> watch.feed.poll().stream()).toList();
  }

  /** Returns whether any list has changed since it was last read. */
  private boolean readAll() {
    boolean hasChanged = false;
    for (Watch watch : watches.values()) {
      List<JsonNode> before = watch.instances;
      read(watch);
      hasChanged |= !before.equals(watch.instances);
    }
    return hasChanged;
  }

  /** Always needs a quorum, because a stale list could lack the instances that are running. */
  private void read(Watch watch) {
    ResourceSnapshot list = watch.feed.read(false);
    if (!cluster.isEmpty() && !cluster.equals(agent.cluster())) {
      throw new CliException("The servers now belong to another cluster.");
    }
    cluster = agent.cluster();
    watch.isAbsent = !list.exists();
    watch.instances =
        new String(list.content(), UTF_8)
            .lines()
            .flatMap(page -> ApiClient.json(page.getBytes(UTF_8)).path("instances").valueStream())
            .toList();
  }

  private void retainOnly(Set<Query> used) {
    watches.forEach((query, watch) -> {
      if (!used.contains(query)) {
        watch.feed.close();
      }
    });
    watches.keySet().retainAll(used);
  }

  /** Does not unsubscribe: the program still uses its lists, also while this process restarts. */
  @Override
  public void close() {
    retainOnly(Set.of());
  }
}
