package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.concurrent.SystemTimer;
import dev.muster.client.internal.concurrent.Threads;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client for one namespace of a Muster cluster, providing configuration, service discovery and
 * coordination. It is thread-safe and uses a few threads regardless of the number of watches, so
 * one per process is enough.
 *
 * <p>Methods block for at most the operation timeout. They throw {@link MusterException} on
 * failure, and {@link IllegalStateException} after the client is closed. Reads are monotonic: the
 * client never returns an older state than it has already seen, even after switching servers.
 */
public final class Muster implements AutoCloseable {
  private static final Logger LOG = new Log(Muster.class);

  final ClientContext context;
  final WatchRegistry watches;
  final ConfigReports reports;
  final SessionManager sessions;
  private final InstanceRegistrations registrations;
  private volatile boolean closed;

  /** The settings and dependencies that the client's components share. */
  record ClientContext(
      String namespace,
      CallExecutor calls,
      Polls polls,
      RequestReports requests,
      @Nullable DiskCache cache,
      Timer timer,
      @Nullable SystemTimer ownTimer,
      RandomGenerator random,
      Executor io,
      Executor listeners,
      String clientName,
      String labels,
      boolean reportsConfig,
      long operationTimeoutMillis,
      long closeTimeoutMillis,
      int pollWaitSeconds) {

    /** Creates a mailbox that delivers on the listener executor. */
    <T> Mailbox<T> mailbox(Supplier<@Nullable T> source, Mailbox.Receiver<T> receiver) {
      return new Mailbox<>(listeners, this::runDelayed, source, receiver);
    }

    /** Returns the close timeout, less the time for which the servers have already failed. */
    long closeWaitMillis() {
      return calls.outage().shorten(closeTimeoutMillis);
    }

    /** Returns the timeout of a call, including retries and its long-poll wait. */
    long timeoutMillis(Call call) {
      return operationTimeoutMillis + call.waitSeconds() * 1_000L;
    }

    /**
     * Waits for a future without cancelling it on timeout, so its dependent actions still run.
     *
     * @param timeoutMessage the message of the timeout, which is {@link
     *     MusterException#UNAVAILABLE} with an unknown outcome
     */
    <T> T join(CompletableFuture<T> future, long timeoutMillis, Supplier<String> timeoutMessage) {
      CompletableFuture<T> waiting = future.copy();
      Timer.Task timeout =
          timer.after(
              timeoutMillis,
              () ->
                  waiting.completeExceptionally(
                      new MusterException(
                          MusterException.UNAVAILABLE,
                          0,
                          timeoutMessage.get(),
                          Outcome.UNKNOWN,
                          -1,
                          0,
                          null)));
      try {
        return Futures.join(waiting);
      } finally {
        timeout.cancel();
      }
    }

    /**
     * Runs the task off the timer thread, because a direct executor would run the listener on it.
     */
    private void runDelayed(Runnable task) {
      var unused = timer.after(Limits.LISTENER_REFUSED_MILLIS, () -> io.execute(task));
    }
  }

  Muster(ClientContext context) {
    this.context = context;
    this.watches = new WatchRegistry(context);
    this.reports = new ConfigReports(context);
    this.registrations = new InstanceRegistrations(context, reports);
    this.sessions = new SessionManager(context, watches);
  }

  /**
   * Creates a client for the namespace {@value MusterBuilder#NAMESPACE_DEFAULT}, with default
   * settings and no disk cache.
   */
  public static Muster connect(URI... servers) {
    MusterBuilder builder = builder();
    Arrays.stream(servers).forEach(builder::server);
    return builder.build();
  }

  public static MusterBuilder builder() {
    return new MusterBuilder();
  }

  /** Returns the name that identifies this client in rollouts and delivery reports. */
  public String clientName() {
    return context.clientName;
  }

  public String namespace() {
    return context.namespace;
  }

  /** Creates the client's namespace if it does not exist. */
  public void createNamespace() {
    sendChecked(Call.write("PUT", ApiPaths.namespace(context.namespace), null, true));
  }

  /**
   * Reads an item.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_ITEM} if it does not exist
   */
  public Config get(String item) {
    return find(item)
        .orElseThrow(() ->
            new MusterException(
                MusterException.UNKNOWN_ITEM,
                "item '" + item + "' does not exist in namespace '" + namespace() + "'"));
  }

  /** Reads an item, or returns empty if it does not exist. */
  public Optional<Config> find(String item) {
    return find(item, Consistency.LOCAL);
  }

  /**
   * Reads an item, or returns empty if a server reports that it does not exist.
   *
   * <p>If all servers fail, a local read returns the last known content with {@link
   * Config#isStale()} set. Without known content, it retries until the operation timeout and then
   * fails.
   */
  public Optional<Config> find(String item, Consistency consistency) {
    requireOpen();
    Resource resource = Resource.item(namespace(), item);
    ResourceView view =
        consistency == Consistency.LOCAL
            ? watches.read(resource)
            : new ResourceView(
                watches.readLinearizable(
                    resource, context.timer.countdown(context.operationTimeoutMillis)),
                false);
    return view.snapshot().exists()
        ? Optional.of(new Config(namespace(), item, view.snapshot(), view.stale()))
        : Optional.empty();
  }

  /** Passes an item to the listener, initially and after each change. Does not block. */
  public Subscription listen(String item, ConfigListener listener) {
    requireOpen();
    return watches.subscribe(
        Resource.item(namespace(), item),
        (before, latest) -> {
          ResourceSnapshot snapshot = latest.snapshot();
          // An item from another cluster is delivered even if it is equal, to report it there.
          if (before != null
              && before.snapshot().isSameVersion(snapshot)
              && !(snapshot.exists() && snapshot.isForeignTo(before.snapshot().cluster()))) {
            if (snapshot.exists() && before.stale() != latest.stale()) {
              Config config = new Config(namespace(), item, snapshot, latest.stale());
              reports.reportIfConfirmed(config);
              listener.staleness(config);
            }
          } else if (snapshot.exists()) {
            Config config = new Config(namespace(), item, snapshot, latest.stale());
            reports.deliver(listener, config);
          } else if (before == null) {
            listener.absent(item, snapshot.asOf(), latest.stale());
          } else {
            listener.deleted(item, snapshot.asOf(), latest.stale());
          }
        });
  }

  /**
   * Passes an application's effective configuration to the listener, initially and after each
   * change. Does not block.
   *
   * <p>The listener rejects a version by throwing {@link ConfigRejectedException}. The client then
   * keeps the last accepted version in its cache and reports the changed layers as failed, which
   * halts their rollouts. A watch that starts during a canary receives the stable version first.
   */
  public EffectiveWatch watchEffective(EffectiveQuery query, Consumer<EffectiveConfig> listener) {
    return applyEffective(
        query,
        config -> {
          listener.accept(config);
          return Set.of();
        });
  }

  /**
   * Like {@link #watchEffective}, for an application that reads some keys only when it starts. A
   * layer that changed such a key is reported as {@code needs-restart} instead of as applied, which
   * does not halt its rollout. On servers without that result, the layer stays {@code received}.
   */
  public EffectiveWatch applyEffective(EffectiveQuery query, ConfigApplier applier) {
    requireOpen();
    return watches.watchEffective(query, applier, reports);
  }

  /**
   * Lets Muster restart this process for the keys that an applier cannot apply, until the watch is
   * closed. A supervisor must start the process again. Call this as soon as the application could
   * shut down in order, even if it is not ready. The consent is sent after the report of the
   * application's start. Does not block.
   *
   * @param watch the result of this client's {@link #applyEffective}, for an applier that
   *     {@linkplain ConfigApplier#startsOnCanary starts on a canary}
   * @throws IllegalArgumentException if the applier would never start on a canary
   */
  public void allowRestarts(EffectiveWatch watch, RestartOptions options, RestartHandler handler) {
    requireOpen();
    if (!(watch instanceof EffectiveWatcher watcher)) {
      throw new IllegalArgumentException("The watch must come from applyEffective");
    }
    var server =
        new ConsentRequests(
            context,
            watcher.app(),
            watcher::restartFacts,
            watcher::unchangedMillis,
            sessions,
            handler);
    watcher.allowRestarts(newConsent(server, options, handler));
  }

  RestartConsent newConsent(
      RestartConsent.Server server, RestartOptions options, RestartHandler handler) {
    return new RestartConsent(
        server, options, handler, context.timer, Threads.pool("muster-client-restart", 2));
  }

  /**
   * Returns the counter of the requests that this process serves. Muster uses the counts to judge
   * changes to the process's {@linkplain #watchEffective effective configuration}. The client sends
   * them from the first call on, so call this when the configuration is loaded.
   */
  public RequestCounter requestCounter() {
    requireOpen();
    if (context.requests.start()) {
      context.polls.reopen(); // A process that starts as a canary cannot wait for its next poll.
    }
    return context.requests.counter();
  }

  /** Writes an item as UTF-8 text. See {@link #put(String, byte[], String, Precondition)}. */
  public Written put(String item, String content, String contentType, Precondition precondition) {
    return put(item, content.getBytes(StandardCharsets.UTF_8), contentType, precondition);
  }

  /**
   * Writes an item. The client retries attempts that were certainly not applied. It retries an
   * attempt with an unknown outcome only with {@link Precondition#createOnly()} or {@link
   * Precondition#ifRevision}. Otherwise the call fails with an UNKNOWN {@link
   * MusterException#outcome()}.
   *
   * @param contentType such as {@code application/yaml}; readers receive it unchanged
   */
  public Written put(String item, byte[] content, String contentType, Precondition precondition) {
    requireOpen();
    if (content.length > Limits.CONTENT_BYTES_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "an item can have at most " + Limits.CONTENT_BYTES_MAX + " bytes, not " + content.length);
    }
    LongSupplier leftMillis = context.timer.countdown(context.operationTimeoutMillis);
    Resource resource = Resource.item(namespace(), item);
    Call call = Call.write("PUT", resource.path(), content.clone(), precondition.isRepeatable());
    ApiResponse response = send(precondition.applyTo(call).withHeader("Content-Type", contentType));
    if (response.isSuccess()) {
      return new Written(toResult(response), response.etag());
    }
    boolean isStale = precondition.detectStaleFence(response);
    if (!response.mayAlreadyBeApplied()) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
    if (isStale) { // The lock has a new holder, so a read cannot show what an earlier attempt did.
      throw MusterException.from(response, Outcome.UNKNOWN);
    }
    // An earlier attempt may itself have broken the precondition. Read the item to find out.
    MusterException unknown = MusterException.from(response, Outcome.UNKNOWN);
    try {
      ResourceSnapshot current = watches.readLinearizable(resource, leftMillis);
      if (current.exists()
          && Arrays.equals(current.content(), content)
          && current.contentType().equals(contentType)) {
        return new Written(Written.Result.UNCHANGED, current.modified());
      }
    } catch (MusterException e) {
      unknown.addSuppressed(e);
    }
    throw unknown;
  }

  /**
   * Deletes an item.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_ITEM} if it does not exist
   */
  public Written delete(String item, Precondition precondition) {
    requireOpen();
    String path = ApiPaths.item(namespace(), item);
    ApiResponse response =
        send(precondition.applyTo(Call.write("DELETE", path, null, precondition.isRepeatable())));
    if (response.isSuccess()
        || (response.mayAlreadyBeApplied()
            && response.code().equals(MusterException.UNKNOWN_ITEM))) {
      return new Written(Written.Result.DELETED, Math.max(0, response.revision()));
    }
    var unused = precondition.detectStaleFence(response);
    throw MusterException.from(
        response, response.mayAlreadyBeApplied() ? Outcome.UNKNOWN : Outcome.NOT_DONE);
  }

  private static Written.Result toResult(ApiResponse response) {
    try {
      Object result = Json.object(response.body()).get("result");
      return "unchanged".equals(result)
          ? Written.Result.UNCHANGED
          : response.status() == 201 ? Written.Result.CREATED : Written.Result.REPLACED;
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Registers an instance and keeps it registered until the registration or the client is closed.
   * Blocks until it is registered. If no server responds within the operation timeout, returns a
   * PENDING registration that keeps retrying, even if the servers then reject it.
   *
   * @throws MusterException if the servers reject the instance before this method returns
   */
  public Registration register(String service, Instance instance) {
    requireOpen();
    return registrations.register(service, instance);
  }

  /**
   * Takes an instance out of traffic and waits for the service's subscribers to confirm.
   *
   * @param wait 0 to 60 whole seconds
   * @return whether all subscribers confirmed in time; the instance stays draining either way
   * @throws MusterException if the instance is unknown, if another process has taken it over from
   *     this client, or if no server responds
   */
  public boolean drain(String service, String id, Duration wait) {
    requireOpen();
    return new Drains(context, registrations).drain(service, id, wait);
  }

  /** Cancels an instance's drain, if it has one. Fails like {@link #drain}. */
  public void undrain(String service, String id) {
    requireOpen();
    new Drains(context, registrations).undrain(service, id);
  }

  /**
   * Returns the instances of a service that should get traffic. If no server responds, returns the
   * last known list, marked as stale.
   */
  public ServiceInstances instances(String service) {
    return instances(service, Selection.passing());
  }

  /** Returns the selected instances, in the selection's order, like {@link #instances(String)}. */
  public ServiceInstances instances(String service, Selection selection) {
    requireOpen();
    return ServiceInstances.of(
        service, watches.read(watches.services.instances(service, selection)));
  }

  /**
   * Returns the sorted names of the namespace's services. If no server responds, returns the last
   * known names.
   */
  public List<String> services() {
    requireOpen();
    return Resource.serviceNames(
        watches.read(Resource.services(namespace(), context.calls)).snapshot());
  }

  /** Passes the sorted names of the services to the listener, initially and after each change. */
  public Subscription watchServices(Consumer<List<String>> listener) {
    requireOpen();
    return watches.subscribe(
        Resource.services(namespace(), context.calls),
        (before, latest) -> {
          List<String> names = Resource.serviceNames(latest.snapshot());
          if (before == null || !names.equals(Resource.serviceNames(before.snapshot()))) {
            listener.accept(names);
          }
        });
  }

  /** Watches a service without a listener. Read it with {@link ServiceWatch#instances()}. */
  public ServiceWatch watch(String service) {
    return watch(service, instances -> {});
  }

  /** Passes a service's instances to the listener, initially and after each change. */
  public ServiceWatch watch(String service, ServiceListener listener) {
    return watch(service, Selection.passing(), listener);
  }

  /** Watches the selected instances of a service. Each distinct selection holds a connection. */
  public ServiceWatch watch(String service, Selection selection, ServiceListener listener) {
    requireOpen();
    return watches.watch(service, selection, listener);
  }

  /**
   * Opens a session, which holds locks, permits and leadership until it is closed or lost, or the
   * client is closed.
   *
   * @param ttl how long the session survives without a heartbeat: 2 seconds to a day, in whole
   *     seconds
   */
  public Session openSession(Duration ttl) {
    requireOpen();
    return sessions.open(ttl);
  }

  /** Watches an election without a listener. Read it with {@link LeaderWatch#leader()}. */
  public LeaderWatch leaderOf(String election) {
    return leaderOf(election, leader -> {});
  }

  /** Passes an election's leader to the listener, initially and after each change. */
  public LeaderWatch leaderOf(String election, LeaderListener listener) {
    requireOpen();
    return watches.leaderOf(election, listener);
  }

  /** Returns a handle to a counter, without sending a request. */
  public Counter counter(String name) {
    requireOpen();
    return new Counter(RemoteObject.of(context, "counters", name));
  }

  /**
   * Returns a handle for adding to a queue, without sending a request. Use {@link Session#consumer}
   * to take items.
   */
  public WorkQueue queue(String name) {
    requireOpen();
    return new WorkQueue(RemoteObject.of(context, "queues", name));
  }

  /** Returns a handle to a barrier, without sending a request. */
  public Barrier barrier(String name) {
    requireOpen();
    return new Barrier(RemoteObject.of(context, "barriers", name));
  }

  /** Returns a group's members, or the last known list marked as stale if no server responds. */
  public Group group(String name) {
    requireOpen();
    return Group.of(name, watches.read(Resource.group(namespace(), name, context.calls)));
  }

  /** Passes a group's members to the listener, initially and after each change. Does not block. */
  public GroupWatch watchGroup(String name, GroupListener listener) {
    requireOpen();
    Resource resource = Resource.group(namespace(), name, context.calls);
    return DefaultGroupWatch.of(watches, resource, name, listener);
  }

  private ApiResponse sendChecked(Call call) {
    ApiResponse response = send(call);
    if (!response.isSuccess()) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
    return response;
  }

  private ApiResponse send(Call call) {
    CompletableFuture<ApiResponse> response =
        context.calls.callWithRetries(call, context.operationTimeoutMillis);
    return Futures.join(response);
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("this client is closed");
    }
  }

  /**
   * Closes all subscriptions and sessions and deregisters all instances. Waits for the
   * acknowledgements and for writes to the cache, up to the close timeout. In-flight calls on other
   * threads then fail with {@link MusterException#CLOSED}. Later calls do nothing.
   */
  @Override
  public void close() {
    closed = true;
    watches.close();
    reports.flush();
    try {
      context.join(
          CompletableFuture.allOf(sessions.closeAsync(), registrations.closeAsync()),
          context.closeWaitMillis(),
          () -> "no server responded");
    } catch (MusterException e) {
      LOG.log(
          Level.WARNING, "Sessions and instances may stay until they expire: " + e.getMessage());
    }
    watches.services.unsubscribe();
    context.calls.close(); // Before the timer, whose timeouts in-flight calls rely on.
    if (context.ownTimer != null) {
      context.ownTimer.close();
    }
    if (context.cache != null) {
      context.cache.close(context.closeTimeoutMillis);
    }
  }
}
