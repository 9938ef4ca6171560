package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Runs a node's recorders and the leader's reaper against one store, with a simulated clock. */
abstract class ProcessFixture {
  static final Precondition NONE = new Precondition.None();
  static final RegisteredInstances DECODER = new RegisteredInstances();

  long now = 1_000_000;
  final LocalStore store = new LocalStore(() -> now, Runnable::run);
  final ProcessRecorder recorder = new ProcessRecorder(store);
  final DeliveryRecorder deliveries =
      new DeliveryRecorder(
          store,
          "here",
          () -> now,
          (task, delay) -> task.run(),
          () -> {},
          DeliveryRecorder.FailureHandler.NONE);

  /** The clients that have a waiting request. */
  final Set<Watcher> watching = new HashSet<>();

  record Watcher(String namespace, String client) {}

  boolean allNodesRespond = true;
  final Contacts contacts = new Contacts(() -> now);

  LeaderTerm term;
  private long termStart;
  private long rounds;
  private final JobRunner reaper =
      new JobRunner(
          store,
          Runnable::run,
          leadership ->
              new ProcessReaper(leadership, DECODER, this::presence, () -> now - termStart));

  @BeforeEach
  void start() {
    new Namespaces(store).put("n", "", NONE).join();
    electLeader();
  }

  @AfterEach
  void close() {
    recorder.close();
    store.close();
  }

  void electLeader() {
    term = new LeaderTerm(put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty()));
    termStart = now;
    reaper.begin(term);
  }

  private CompletableFuture<Presence> presence() {
    byte[] response =
        Presence.respond(
            now,
            recorder,
            add -> watching.forEach(each -> add.accept(each.namespace, each.client)));
    return CompletableFuture.completedFuture(
        contacts.add(new Presence(List.of(response), now, allNodesRespond)));
  }

  void reapAfter(long millis) {
    now += millis;
    reaper.tick(++rounds * ProcessReaper.ROUND_MILLIS);
  }

  long publish(String namespace, String item, String content) {
    new DirectChanges(store)
        .put(namespace, item, "application/yaml", Bytes.utf8(content), Publication.ANONYMOUS, NONE)
        .join();
    return Configs.revision(store.local(), Configs.path(namespace, item));
  }

  /** Records a client that has read an item, as an application's only layer if it names one. */
  void read(String client, String application, String address, Kind kind, String item) {
    long revision = Configs.revision(store.local(), Configs.path("n", item));
    recorder.record(
        "n",
        new Identity(client, application, address, "rest", kind),
        application.isEmpty()
            ? Reading.ofItem(item, revision)
            : Reading.ofEffective(
                ClientSpec.of("n", application, List.of()), new TreeMap<>(Map.of(item, revision))),
        true);
    recorder.flush().join();
  }

  void register(InstanceKey key, Instance instance, Health health, String client) {
    var status =
        InstanceStatus.none().withComponentHealth(InstanceStatus.HEARTBEAT, health, "", now);
    put(
        key.path(),
        StoredInstance.encode(instance, null, List.of(), null),
        new Registrant("rest", null, null, client).writeTo(status.writeTo(TreePMap.empty())));
  }

  Processes processes() {
    return Processes.of(store.local(), "n", DECODER);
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
}
