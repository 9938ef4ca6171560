package dev.muster.discovery.simulation;

import static dev.muster.discovery.simulation.SimulatedCluster.NAMESPACE;

import dev.muster.bridge.engine.ExportedCopies;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.format.selector.Selector;
import dev.muster.protocol.eureka.EurekaStatuses;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceSummary;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.discovery.StreamedList;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that the callers of every protocol would call exactly the instances that the rule does not
 * put out, and that the counts, the problems and the webhook agree with it.
 */
final class ReaderChecker {
  static final String READERS = "all readers agree with the rule";

  /** The selection of {@code health=warning}, which DNS uses too. */
  private static final Selection USABLE =
      new Selection(
          Health.WARNING, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "", null);

  private final World world;
  private final Map<String, StreamedList> streams = new HashMap<>();

  /** The list that each service's long poll has, which returns only for another version. */
  private final Map<String, ServiceView> polled = new HashMap<>();

  private long checkedRevision;

  ReaderChecker(World world) {
    this.world = world;
    for (String service : World.SERVICES) {
      streams.put(
          service,
          new StreamedList(world.cluster.store, new ServiceKey(NAMESPACE, service), USABLE));
    }
  }

  void check() {
    State state = world.cluster.store.local();
    if (state.revision() != checkedRevision) {
      checkedRevision = state.revision();
      List<String> problems = new ProblemScans(world.cluster.store).kinds();
      World.SERVICES.forEach(service -> check(state, service, problems));
    }
  }

  private void check(State state, String name, List<String> problems) {
    ServiceView service = ServiceView.at(state, NAMESPACE, name);
    ServiceView poll =
        polled.merge(name, service, (old, now) -> old.version() == now.version() ? old : now);
    List<String> expected = ids(state, name, traffic -> !traffic.isOut());
    Map<String, Stream<String>> callers = new LinkedHashMap<>();
    callers.put("a poll", weighted(poll.select(USABLE)));
    callers.put("a stream", weighted(streams.get(name).follow().values().stream()));
    callers.put(
        "Consul",
        ServiceEntry.all(service)
            .filter(entry -> entry.health() != Health.CRITICAL)
            .map(entry -> entry.key().id()));
    callers.put("Eureka", where(service, view -> EurekaStatuses.of(name, view) == EurekaStatus.UP));
    callers.put("Nacos", where(service, view -> isCalledByNacos(service, view)));
    if (world.options.hasNaiveReader()) {
      callers.put(
          "the control",
          where(service, view -> view.health() != Health.CRITICAL && !view.isDrained()));
    }
    Path path = InstanceKey.servicePath(NAMESPACE, name);
    Node node = state.tree().find(path);
    if (node != null) {
      callers.put(
          "ZooKeeper",
          InstanceKey.instances(CuratorInstances.render(state, path, node)).keySet().stream());
      var copies = ExportedCopies.of(node);
      callers.put(
          "a bridge", copies.keySet().stream().filter(id -> copies.get(id) != Health.CRITICAL));
      int serving = ids(state, name, TrafficStatus::isServing).size();
      compare("the count of " + name, (long) serving, ServiceSummary.of(state, path).serving());
      compare(
          "the problem that " + name + " is down",
          serving == 0 && service.size() > 0,
          problems.contains("NO_HEALTHY_INSTANCE " + name)
              || problems.contains("SERVICE_DRAINED " + name));
    }
    callers.forEach((reader, ids) -> compare(reader, expected, ids.sorted().toList()));
    compare(
        "the weights of a stream",
        weights(service.select(USABLE)),
        weights(streams.get(name).follow().values().stream()));
  }

  /** Checks that the last event of each service says whether it is down now. */
  void checkWebhook() {
    State state = world.cluster.store.local();
    for (String name : World.SERVICES) {
      String last =
          world.cluster.fixture.deliveries(SimulatedCluster.WEBHOOK).stream()
              .filter(event -> event.summary().contains(" " + name + " "))
              .map(event -> event.type())
              .filter(List.of("service.down", "service.recovered")::contains)
              .reduce("service.recovered", (earlier, later) -> later);
      compare(
          "service.down of " + name,
          ids(state, name, TrafficStatus::isServing).isEmpty(),
          last.equals("service.down"));
    }
  }

  private static List<String> ids(State state, String service, Predicate<TrafficStatus> test) {
    return ServiceView.at(state, NAMESPACE, service).ids().stream()
        .filter(id -> test.test(TrafficStatus.find(state, new InstanceKey(NAMESPACE, service, id))))
        .toList();
  }

  private static boolean isCalledByNacos(ServiceView service, InstanceView view) {
    var host = NacosInstances.encode(ServiceId.of(service), view);
    return host.get("enabled").asBoolean()
        && host.get("healthy").asBoolean()
        && host.get("weight").asDouble() > 0;
  }

  private static Stream<String> where(ServiceView service, Predicate<InstanceView> isCalled) {
    return service.select(Selection.ALL).filter(isCalled).map(InstanceView::id);
  }

  private static Stream<String> weighted(Stream<InstanceView> listed) {
    return listed.filter(view -> view.instance().weight() > 0).map(InstanceView::id);
  }

  private static List<Integer> weights(Stream<InstanceView> listed) {
    return listed.map(view -> view.instance().weight()).toList();
  }

  private void compare(String reader, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      world.violate(READERS, "%s has %s instead of %s".formatted(reader, actual, expected));
    }
  }
}
