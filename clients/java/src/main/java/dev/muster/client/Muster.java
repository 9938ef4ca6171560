package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client of one namespace of a Muster cluster: configuration, service discovery and coordination.
 * One for a process is enough: it is thread-safe, and however much it follows takes a handful of
 * threads.
 *
 * <p>Methods block until there is an answer, at most for the operation time-out, and throw {@link
 * MusterException}; {@link IllegalStateException} once the client is closed. Nothing that a server
 * told this client is ever followed by something older, whichever server it asks next.
 */
public final class Muster implements AutoCloseable {
  private final Parts parts;
  private final Followers followers;
  private final ConfigReports reports;
  private final Heartbeats heartbeats;
  private final Sessions sessions;
  private volatile boolean closed;

  /** What a client is made of. */
  record Parts(
      String namespace,
      Calls calls,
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

    /** A mailbox that the listeners' executor serves. */
    <T> Mailbox<T> mailbox(Supplier<@Nullable T> source, Mailbox.Receiver<T> receiver) {
      return new Mailbox<>(listeners, this::afterAPause, source, receiver);
    }

    /** How long the answer to a call may take, with all retries. */
    long answerMillis(Call call) {
      return operationTimeoutMillis + call.waitSeconds() * 1_000L;
    }

    /**
     * Waits for a result, at most for so long. The future itself goes on: what is to be done when
     * it completes is done then, not when somebody no longer waits.
     *
     * @param late says what has not happened by then: the failure is {@link
     *     MusterException#UNAVAILABLE}, and whether it happens yet is unknown
     */
    <T> T join(CompletableFuture<T> future, long timeoutMillis, Supplier<String> late) {
      CompletableFuture<T> waiting = future.copy();
      Timer.Task clock =
          timer.after(
              timeoutMillis,
              () ->
                  waiting.completeExceptionally(
                      new MusterException(
                          MusterException.UNAVAILABLE,
                          0,
                          late.get(),
                          Outcome.UNKNOWN,
                          -1,
                          0,
                          null)));
      try {
        return Futures.join(waiting);
      } finally {
        clock.cancel();
      }
    }

    /** Not on the timer's thread: an executor may run a listener there and then. */
    private void afterAPause(Runnable task) {
      var unused = timer.after(Limits.LISTENER_REFUSED_MILLIS, () -> io.execute(task));
    }
  }

  Muster(Parts parts) {
    this.parts = parts;
    this.followers = new Followers(parts);
    this.reports = new ConfigReports(parts);
    this.heartbeats = new Heartbeats(parts);
    this.sessions = new Sessions(parts, followers);
  }

  /**
   * A client of these servers and of the namespace {@value MusterBuilder#NAMESPACE_DEFAULT}, with
   * all defaults and no cache on disk.
   */
  public static Muster connect(URI... servers) {
    MusterBuilder builder = builder();
    Arrays.stream(servers).forEach(builder::server);
    return builder.build();
  }

  public static MusterBuilder builder() {
    return new MusterBuilder();
  }

  /** The name that identifies this client in rollouts and delivery reports. */
  public String clientName() {
    return parts.clientName;
  }

  public String namespace() {
    return parts.namespace;
  }

  /** Creates the client's namespace; where it exists, nothing changes. */
  public void createNamespace() {
    call(Call.write("PUT", Paths.namespace(parts.namespace), null, true));
  }

  // ---- configuration

  /**
   * Reads an item.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_ITEM} if it does not exist
   */
  public Config get(String item) {
    return find(item)
        .orElseThrow(
            () ->
                new MusterException(
                    MusterException.UNKNOWN_ITEM,
                    "item '" + item + "' does not exist in namespace '" + namespace() + "'"));
  }

  /** Reads an item; empty if it does not exist. */
  public Optional<Config> find(String item) {
    return find(item, Consistency.LOCAL);
  }

  /**
   * Reads an item; empty if it does not exist. When no server answers, the last known content is
   * returned, and {@link Config#isStale()} says so: once all servers have failed, if there is one;
   * else they are asked until the operation time-out, and then the call fails. It is empty only if
   * a server says so now.
   */
  public Optional<Config> find(String item, Consistency consistency) {
    open();
    Resource resource = Resource.item(namespace(), item);
    View view =
        consistency == Consistency.LOCAL
            ? followers.read(resource)
            : new View(
                followers.readFresh(resource, parts.timer.countdown(parts.operationTimeoutMillis)),
                false);
    return view.snapshot().exists()
        ? Optional.of(new Config(namespace(), item, view.snapshot(), view.stale()))
        : Optional.empty();
  }

  /** Tells the listener what the item is, and of every change from then on. Does not block. */
  public Subscription listen(String item, ConfigListener listener) {
    open();
    return followers.follow(
        Resource.item(namespace(), item),
        (before, latest) -> {
          Snapshot snapshot = latest.snapshot();
          if (before != null && before.snapshot().modified() == snapshot.modified()) {
            if (snapshot.exists() && before.stale() != latest.stale()) {
              Config config = new Config(namespace(), item, snapshot, latest.stale());
              reports.confirmed(config);
              listener.staleness(config);
            }
          } else if (snapshot.exists()) {
            Config config = new Config(namespace(), item, snapshot, latest.stale());
            reports.changed(listener, config);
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
    open();
    return followers.watchEffective(query, listener, reports);
  }

  /** Writes an item as UTF-8 text. See {@link #put(String, byte[], String, Precondition)}. */
  public Written put(String item, String content, String contentType, Precondition precondition) {
    return put(item, content.getBytes(StandardCharsets.UTF_8), contentType, precondition);
  }

  /**
   * Writes an item. What certainly was not done is tried again; what may have been done is tried
   * again only if the precondition makes that safe: {@link Precondition#createOnly()} or {@link
   * Precondition#ifRevision}. Else the failure's {@link MusterException#outcome()} is UNKNOWN.
   *
   * @param contentType such as {@code application/yaml}; consumers are told it as it is
   */
  public Written put(String item, byte[] content, String contentType, Precondition precondition) {
    open();
    if (content.length > Limits.CONTENT_BYTES_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "an item can have at most " + Limits.CONTENT_BYTES_MAX + " bytes, not " + content.length);
    }
    LongSupplier left = parts.timer.countdown(parts.operationTimeoutMillis);
    Resource resource = Resource.item(namespace(), item);
    Call call = Call.write("PUT", resource.path(), content.clone(), precondition.isOnce());
    Answer answer = answer(precondition.on(call).withHeader("Content-Type", contentType));
    if (answer.isDone()) {
      return new Written(result(answer), answer.etag());
    }
    boolean isStale = precondition.isStale(answer);
    if (!answer.repeated()) {
      throw answer.exception(Outcome.NOT_DONE);
    }
    if (isStale) { // whatever an earlier try did, a successor has the say now
      throw answer.exception(Outcome.UNKNOWN);
    }
    // An earlier try may be why the precondition does not hold any more: what is there tells.
    MusterException unknown = answer.exception(Outcome.UNKNOWN);
    try {
      Snapshot now = followers.readFresh(resource, left);
      if (now.exists()
          && Arrays.equals(now.content(), content)
          && now.contentType().equals(contentType)) {
        return new Written(Written.Result.UNCHANGED, now.modified());
      }
    } catch (MusterException unread) {
      unknown.addSuppressed(unread);
    }
    throw unknown;
  }

  /**
   * Deletes an item.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_ITEM} if it does not exist
   */
  public Written delete(String item, Precondition precondition) {
    open();
    String path = Paths.item(namespace(), item);
    Answer answer =
        answer(precondition.on(Call.write("DELETE", path, null, precondition.isOnce())));
    if (answer.isDone()
        || (answer.repeated() && answer.code().equals(MusterException.UNKNOWN_ITEM))) {
      return new Written(Written.Result.DELETED, Math.max(0, answer.revision()));
    }
    var unused = precondition.isStale(answer);
    throw answer.exception(answer.repeated() ? Outcome.UNKNOWN : Outcome.NOT_DONE);
  }

  private static Written.Result result(Answer answer) {
    try {
      Object result = Json.object(answer.body()).get("result");
      return "unchanged".equals(result)
          ? Written.Result.UNCHANGED
          : answer.status() == 201 ? Written.Result.CREATED : Written.Result.REPLACED;
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
  }

  // ---- discovery

  /**
   * Registers an instance and keeps it registered until the registration or the client is closed.
   * Returns once it is registered; or, while no server answers, after the operation time-out, with
   * the state PENDING: it goes on trying then.
   *
   * @throws MusterException if the servers refuse it; nothing more is tried then
   */
  public Registration register(String service, Instance instance) {
    open();
    return heartbeats.register(service, instance);
  }

  /**
   * Takes an instance out of traffic and waits for the service's subscribers to confirm.
   *
   * @param wait 0 to 60 whole seconds
   * @return whether all subscribers confirmed in time; the instance stays draining either way
   * @throws MusterException if the instance is unknown or no server responds
   */
  public boolean drain(String service, String id, Duration wait) {
    open();
    return new Drains(parts).drain(service, id, wait);
  }

  /** Cancels an instance's drain, if it has one. Fails like {@link #drain}. */
  public void undrain(String service, String id) {
    open();
    new Drains(parts).undrain(service, id);
  }

  /**
   * The instances of a service that are fit for traffic. When no server answers, the last known
   * ones, which say that they are stale.
   */
  public ServiceInstances instances(String service) {
    return instances(service, Selection.passing());
  }

  /** The same of those that are selected, in the order that the selection asks for. */
  public ServiceInstances instances(String service, Selection selection) {
    open();
    return ServiceInstances.of(
        service, followers.read(Resource.instances(namespace(), service, selection, parts.calls)));
  }

  /** Follows a service without a listener, for {@link ServiceWatch#instances()}. */
  public ServiceWatch watch(String service) {
    return watch(service, instances -> {});
  }

  /** Tells the listener the instances of a service, and every change from then on. */
  public ServiceWatch watch(String service, ServiceListener listener) {
    return watch(service, Selection.passing(), listener);
  }

  /** The same of those that are selected; each selection takes a connection while it waits. */
  public ServiceWatch watch(String service, Selection selection, ServiceListener listener) {
    open();
    return followers.watch(service, selection, listener);
  }

  // ---- coordination

  /**
   * Opens a session, which holds locks, permits and the lead in elections until it is closed, or
   * lost, or the client is closed.
   *
   * @param ttl after which others may have what it holds, if it is not heard of: 2 seconds to a
   *     day, in whole seconds
   */
  public Session openSession(Duration ttl) {
    open();
    return sessions.open(ttl);
  }

  /** Follows who leads in an election without a listener, for {@link LeaderWatch#leader()}. */
  public LeaderWatch leaderOf(String election) {
    return leaderOf(election, leader -> {});
  }

  /** Tells the listener who leads in an election, and of every change from then on. */
  public LeaderWatch leaderOf(String election, LeaderListener listener) {
    open();
    return followers.leaderOf(election, listener);
  }

  /** A counter. Asks nobody. */
  public Counter counter(String name) {
    open();
    return new Counter(Place.of(parts, "counters", name));
  }

  /** A queue, to add to it; {@link Session#consumer} takes from it. Asks nobody. */
  public WorkQueue queue(String name) {
    open();
    return new WorkQueue(Place.of(parts, "queues", name));
  }

  /** A barrier. Asks nobody. */
  public Barrier barrier(String name) {
    open();
    return new Barrier(Place.of(parts, "barriers", name));
  }

  /** Who is in a group. When no server answers, the last that was known, which says so. */
  public Group group(String name) {
    open();
    return Group.of(name, followers.read(Resource.group(namespace(), name, parts.calls)));
  }

  /** Tells the listener who is in a group, and of every change from then on. Does not block. */
  public GroupWatch watchGroup(String name, GroupListener listener) {
    open();
    Resource resource = Resource.group(namespace(), name, parts.calls);
    return FollowedGroup.of(followers, resource, name, listener);
  }

  // ---- the rest

  private Answer call(Call call) {
    Answer answer = answer(call);
    if (!answer.isDone()) {
      throw answer.exception(Outcome.NOT_DONE);
    }
    return answer;
  }

  private Answer answer(Call call) {
    CompletableFuture<Answer> answer = parts.calls.call(call, parts.operationTimeoutMillis);
    return Futures.join(answer);
  }

  private void open() {
    if (closed) {
      throw new IllegalStateException("this client is closed");
    }
  }

  /**
   * Ends all subscriptions and sessions and deregisters all instances; returns when that is
   * acknowledged, or after the close time-out. Calls of other threads that are under way then fail
   * with {@link MusterException#CLOSED}. Again, it does nothing.
   */
  @Override
  public void close() {
    closed = true;
    followers.close();
    sessions.close();
    heartbeats.close();
    parts.calls.close(); // before the timer, which would have ended what is under way
    if (parts.ownTimer != null) {
      parts.ownTimer.close();
    }
  }
}
