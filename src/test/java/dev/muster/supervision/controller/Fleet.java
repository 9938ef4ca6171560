package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.discovery.history.HistoryRecorder;
import dev.muster.discovery.instance.Health;
import dev.muster.format.selector.Selector;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.controller.signal.MetricSource;
import dev.muster.supervision.traffic.Traffic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Simulated {@link Pod}s around the real store, recorders and leader tasks, with an injected clock.
 * This class starts and stops the processes and lets time pass. The {@link Author} changes their
 * files, {@link PodClients} loads those, and {@link Instances} registers the processes.
 */
final class Fleet implements AutoCloseable {
  static final String NS = "shop";
  static final String FAILED_START =
      "The application failed to start: the bean dataSource failed with SQLException";
  static final Precondition NONE = new Precondition.None();

  /** The time between two rounds of the leader. */
  private final long tickMillis;

  private long now = 1_000_000;
  private long termMillis;
  private int podNumber;

  private long loadedRevision;

  final LocalStore store = new LocalStore(() -> now, Runnable::run);
  final List<Pod> pods = new ArrayList<>();

  /** The pods that have run a canary, or have tried to start with one. */
  final Set<Pod> exposed = new LinkedHashSet<>();

  /** The combinations of files that a process has used as a canary. */
  final Set<List<Bytes>> tried = new HashSet<>();

  final List<String> queries = new ArrayList<>();
  final AutomaticRollback rollbacks = new AutomaticRollback(store, new Secrets(MasterKeys.NONE));

  /** By default, the error rate is 1 if the query selects a pod that has errors. */
  MetricSource prometheus =
      (namespace, url, query) ->
          CompletableFuture.completedFuture(
              OptionalDouble.of(
                  pods.stream()
                          .anyMatch(pod ->
                              pod.effects.contains(Effect.ERRORS)
                                  && query.replace("\\", "").contains(pod.address + ":80"))
                      ? 1
                      : 0));

  /** The leader's request counts. A test can replace them, as a restart of all nodes does. */
  Traffic traffic = new Traffic(() -> now);

  boolean dropsCounts;

  /** Runs after each round of the leader. */
  Runnable afterTick = () -> {};

  /** The clients that have stopped, but whose last polls a node still holds. */
  final Set<String> openPolls = new HashSet<>();

  final Author author = new Author(this);
  final Instances instances = new Instances(this);

  final ManualProcesses processes = new ManualProcesses(store);
  final OptIns optIns = new OptIns(this, processes.contacts);
  private final PodClients clients = new PodClients(this, processes);
  private final MutualWaits mutualWaits = new MutualWaits(this);
  private final JobRunner history =
      new JobRunner(
          store,
          Runnable::run,
          leadership -> new HistoryRecorder(leadership, store.clock(), any -> false));
  private final CanarySeats seats = new CanarySeats(store);
  final DeliveryRecorder deliveries =
      new DeliveryRecorder(
          store,
          "here",
          () -> now,
          (task, delay) -> task.run(),
          () -> {},
          DeliveryRecorder.FailureHandler.NONE);
  private final RolloutProgress rollouts =
      new RolloutProgress(
          store,
          new RegisteredInstances(),
          () -> now,
          event -> {},
          this::query,
          (namespace, application, client) -> traffic.of(namespace, application, client),
          processes.contacts,
          rollbacks,
          Runnable::run);

  Fleet(long tickMillis) {
    this.tickMillis = tickMillis;
    new Namespaces(store).put(NS, "", NONE).join();
    electLeader();
    author.publish("application.yml", Effect.GOOD);
    var webhook =
        new Webhook.Settings(
            "http://127.0.0.1/", Webhook.Format.STANDARD, List.of("rollout.*"), "", "");
    put(Webhook.path(NS, "chat"), Bytes.EMPTY, webhook.attributes());
  }

  /** Returns the summaries of the rollouts' events, newest first. */
  List<String> events() {
    State state = store.local();
    return new Outbox(state, Webhook.find(state, NS, "chat"))
        .newestFirst()
        .map(event -> event.type() + " " + event.summary())
        .toList();
  }

  /** Returns the events since the last call, so that the webhook's queue never fills. */
  List<String> takeEvents() {
    List<String> events = events();
    if (!events.isEmpty()) {
      submit(
          new Change.DeleteSubtree(
              new Outbox(store.local(), Webhook.find(store.local(), NS, "chat")).path()));
    }
    return events;
  }

  /** Returns the bake time of an item's latest change that is no rollback, or null. */
  @Nullable Bake bake(String item) {
    State state = store.local();
    return Bake.find(
        state,
        NS,
        Releases.newestFirst(state, NS, item)
            .filter(release -> !release.isRollback())
            .findFirst()
            .orElseThrow());
  }

  private CompletableFuture<OptionalDouble> query(
      String namespace, MetricCheck check, String query) {
    queries.add(query);
    return prometheus.query(namespace, check, query);
  }

  void electLeader() {
    var term = new LeaderTerm(put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty()));
    termMillis = 0;
    processes.begin(term);
    history.begin(term);
    rollouts.begin(term);
    optIns.restarter.begin(term);
    mutualWaits.restart();
  }

  static RolloutPlan plan(String steps) {
    return RolloutPlan.of(RolloutSteps.parse(steps), Selector.all(), 0);
  }

  long now() {
    return now;
  }

  /** Lets a millisecond pass, so that a write is later than all that came before it. */
  void advanceClock() {
    now++;
  }

  /** Returns the only rollout, or null if it has ended. */
  @Nullable ChangeRollout rollout() {
    return ChangeRollout.list(store.local(), NS).stream().findFirst().orElse(null);
  }

  /** Returns {@code published}, or the rollout's status and its reason or else its percentage. */
  String outcome() {
    ChangeRollout rollout = rollout();
    if (rollout == null) {
      return "published";
    }
    RolloutPlan plan = rollout.plan();
    return plan.status().text()
        + ": "
        + (plan.reason().isEmpty()
            ? plan.audience().percent() + "%"
            : plan.why().text(service -> true));
  }

  /** Starts an application's processes in the profile {@code prod}. */
  List<Pod> deploy(String application, Style style, int count) {
    if (Configs.find(store.local(), NS, application + ".yml") == null) {
      author.publish(application + ".yml", Effect.GOOD);
    }
    return Stream.generate(() -> start(application, "prod", style, Map.of())).limit(count).toList();
  }

  Pod start(String application, String profile, Style style, Map<String, String> labels) {
    return start(new Pod(application, profile, style, podNumber++, labels));
  }

  /** Returns a process with a new name that has not started. */
  Pod create(String application, Style style) {
    return new Pod(application, "prod", style, podNumber++, Map.of());
  }

  /** Starts a process, which may have run before under the same name. */
  Pod start(Pod pod) {
    seats.offer(pod.identity, pod.spec(), item -> true).join();
    pod.isUp = false;
    pod.startup = null;
    pod.readyMillis = now + pod.startupMillis;
    pod.revisions = new TreeMap<>();
    pod.startupValues.clear();
    pods.add(pod);
    clients.load(pod);
    return pod;
  }

  /** Replaces a process with one that has a new name, as a deployment does. */
  Pod redeploy(Pod pod) {
    stop(pod);
    return start(pod.application, pod.profile, pod.style, pod.identity.labels());
  }

  void stop(Pod pod) {
    pods.remove(pod);
    instances.deregister(pod);
  }

  /** Ends a process without a deregistration. Its lease expires at once. */
  void kill(Pod pod) {
    pods.remove(pod);
    instances.expireLease(pod);
  }

  /** Crashes a process, which is back under its name before its lease ends. */
  void crashAndRestart(Pod pod) {
    pods.remove(pod);
    start(pod);
    instances.takeOver(pod);
  }

  /** Starts a process that reports that its start has failed, as the Spring Boot starter does. */
  void failToStart(Pod pod) {
    pod.isBadBuild = true;
    pod.reportsFailedStart = true;
    start(pod);
  }

  /** Starts or ends a failure that no configuration causes or cures. */
  void setUnready(Pod pod, boolean isUnready) {
    pod.isUnready = isUnready;
    boolean isCritical = isUnready || pod.effects.contains(Effect.WRONG_PASSWORD);
    instances.setHealth(pod, isCritical ? Health.CRITICAL : Health.PASSING);
  }

  /** Keeps a running process from loading, and so from getting a delivery record, for a while. */
  void delayLoading(Pod pod, long millis) {
    pod.startup = () -> {};
    pod.readyMillis = now + millis;
  }

  List<Pod> canaries() {
    return pods.stream().filter(pod -> pod.hasCanary).toList();
  }

  /** Lets time pass, in which processes watch and the leader works. */
  void run(long millis) {
    for (long left = millis; left > 0; left -= tickMillis) {
      tick(tickMillis);
    }
  }

  /** Like {@link #run(long)}, and lets a test set the state of each process before each round. */
  void run(long millis, Consumer<Pod> behavior) {
    for (long left = millis; left > 0; left -= tickMillis) {
      List.copyOf(pods).forEach(behavior);
      tick(tickMillis);
    }
  }

  /** Lets time pass, and then runs one round of the leader. */
  void tick(long millis) {
    now += millis;
    termMillis += millis;
    for (Pod pod : List.copyOf(pods)) {
      serveRequests(pod, millis);
      finishStartIfDue(pod);
    }
    List<Pod> watching = pods.stream().filter(pod -> pod.style != Style.READS_ONCE).toList();
    runLeaderTasks(watching);
    deliverNews(watching);
    afterTick.run();
  }

  private void serveRequests(Pod pod, long millis) {
    if (pod.isUp && (pod.requestsPerSecond > 0 || pod.sources != null)) {
      pod.meter.serve(now, millis);
      if (!dropsCounts) {
        pod.meter.reportIfDue(traffic, now);
      }
    }
  }

  private void finishStartIfDue(Pod pod) {
    if (pod.startup != null && now >= pod.readyMillis) {
      now--; // Its report precedes its next read, and delivery records are ordered by time.
      pod.startup.run();
      now++;
      pod.startup = null;
      loadedRevision = 0; // It has yet to see what has changed during its start.
    }
  }

  private void runLeaderTasks(List<Pod> watching) {
    history.tick(termMillis);
    processes.flush();
    processes.reap(
        termMillis,
        NS,
        Stream.concat(watching.stream().map(Pod::client), openPolls.stream()).toList());
    rollouts.tick(termMillis);
    // Promotions and rollbacks are planned on workers. Simulated time must not pass meanwhile.
    rollouts.round().join();
    optIns.tick(termMillis);
    mutualWaits.check();
  }

  /**
   * Ends the long polls of the processes that have started, if an item or a rollout has changed.
   */
  private void deliverNews(List<Pod> watching) {
    State state = store.local();
    long revision =
        Math.max(
            Rollouts.lastChanged(state, NS),
            state.tree().subtreeRevision(NamespaceNodes.configs(NS)));
    watching.stream()
        .filter(pod -> revision != loadedRevision || pod.revisions.isEmpty())
        .filter(pod -> pod.startup == null)
        .forEach(clients::load);
    loadedRevision = revision;
  }

  /** Lets time pass in which the leader's requests get no response. */
  void runWithoutQuorum(long millis) {
    store.stall();
    for (long left = millis; left > 0; left -= tickMillis) {
      now += tickMillis;
      termMillis += tickMillis;
      rollouts.tick(termMillis);
    }
    store.resume();
  }

  void runWithoutLeader(long millis) {
    now += millis;
    electLeader();
  }

  /** Stops the processes whose configuration makes them exit, and returns them. */
  List<Pod> stopExiting() {
    List<Pod> exiting = pods.stream().filter(pod -> pod.effects.contains(Effect.EXITS)).toList();
    exiting.forEach(this::stop);
    return exiting;
  }

  long put(Path path, Bytes data, PSortedMap<String, String> attributes) {
    return submit(
        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
        new Change.Put(path, data, attributes));
  }

  long submit(Change... changes) {
    Reply reply = store.submit(new Command.Transact(List.of(), List.of(changes))).join();
    return assertInstanceOf(Reply.Done.class, reply).revision();
  }

  @Override
  public void close() {
    store.close();
  }
}
