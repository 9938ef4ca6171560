package dev.muster.protocol.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.Protection;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/** An instance that a test brings into a state. It has an address of its own. */
record Subject(ReplicatedStore store, String service, String address) {
  /** The namespace that every protocol, and Consul's DNS names, use by default. */
  static final String NAMESPACE = "default";

  static final String SERVICES = Http.API + "/namespaces/" + NAMESPACE + "/services";

  /** Returns the id that Nacos would choose, so that it is the same in every protocol. */
  String id() {
    return address + ":80";
  }

  String instances() {
    return SERVICES + "/" + service + "/instances";
  }

  Node serviceNode() {
    return store.local().tree().find(InstanceKey.servicePath(NAMESPACE, service));
  }

  Subject register(int weight) {
    return send(
        "PUT", path(), "{'address': '%s', 'port': 80, 'weight': %d}".formatted(address, weight));
  }

  Subject report(String status) {
    return send("PUT", path() + "/lease", "{'status': '%s'}".formatted(status));
  }

  Subject drain() {
    return send("PUT", path() + "/drain", "");
  }

  Subject beginMaintenance() {
    return send("PUT", Http.API + "/hosts/" + address + "/maintenance", "{'reason': 'new disk'}");
  }

  Subject weigh(int weight) {
    return send(
        "PUT",
        SERVICES + "/" + service + "/weights",
        "{'weights': [{'where': 'address=%s', 'weight': %d}]}".formatted(address, weight));
  }

  /** Registers the instance, and then changes it as an operator does. */
  Subject registerInNacos(String change) {
    String path = "/nacos/v1/ns/instance?serviceName=%s&ip=%s&port=80".formatted(service, address);
    return send("POST", path, "").send("PUT", path + "&" + change, "");
  }

  Subject registerInEureka(String status) {
    return send(
        "POST",
        "/eureka/apps/" + service,
        """
        {'instance': {'instanceId': '%s', 'app': '%s', 'hostName': '%s', 'ipAddr': '%s',
          'port': 80, 'status': '%s'}}
        """
            .formatted(id(), service, address, address, status));
  }

  Subject takeOutInEureka() {
    return send(
        "PUT", "/eureka/apps/%s/%s/status?value=OUT_OF_SERVICE".formatted(service, id()), "");
  }

  /** Writes what the leader does in a mass failure. The test's node expires no leases. */
  Subject protect() {
    UnaryOperator<InstanceStatus> change =
        status ->
            status
                .withComponentHealth(
                    InstanceStatus.LEASE, Health.CRITICAL, "no heartbeat for 15 s", 0)
                .withProtection(InstanceStatus.ProtectionScope.SERVICE);
    var key = new InstanceKey(NAMESPACE, service, id());
    long created = serviceNode().child(id()).stat().createdRevision();
    new InstanceStatusWriter(store, () -> 0).update(key, created, change).join();
    var protection = new Protection(0, 1, 1, 0.5, Long.MAX_VALUE);
    var put =
        new Change.Put(key.servicePath().child(".guard"), protection.encode(), TreePMap.empty());
    store.submit(new Command.Transact(List.of(), List.of(put))).join();
    return this;
  }

  private String path() {
    return instances() + "/" + id();
  }

  /** Single quotes in the body stand for double quotes. */
  private Subject send(String method, String path, String body) {
    var response =
        Http.sendAsync(method, path, body.replace('\'', '"'), "Content-Type", "application/json")
            .join();
    assertEquals(2, response.statusCode() / 100, () -> path + ": " + response.body());
    return this;
  }
}
