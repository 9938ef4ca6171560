package dev.muster.protocol.consul.agent;

import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.NodeRecords;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.service.Call;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the {@link NodeRecords} of one node on behalf of one request. */
final class RecordWriter {
  /** A record is stored as an instance, but nothing connects to it. */
  private static final int UNUSED_PORT = 1;

  private final AgentService agents;
  private final ConsulConfig config;
  private final Call call;
  private final String namespace;
  private final String node;

  RecordWriter(AgentService agents, ConsulConfig config, Call call, String namespace, String node) {
    this.agents = agents;
    this.config = config;
    this.call = call;
    this.namespace = namespace;
    this.node = node;
  }

  /**
   * Stores an instance's standalone checks. A new instance must not inherit the checks of an
   * expired one with the same key.
   */
  Uni<Void> replaceChecks(NodeView view, InstanceKey key, boolean created, CheckBatch checks) {
    ServiceEntry owner =
        view.services().stream().filter(each -> each.key().equals(key)).findFirst().orElse(null);
    if (owner == null) {
      return Uni.createFrom().voidItem(); // The service was deregistered concurrently.
    }
    List<ServiceEntry> obsolete =
        view.records().stream()
            .filter(record -> record.belongsTo(owner))
            .filter(record ->
                created
                    || (checks.replace()
                        && checks.byId().keySet().stream().noneMatch(record::storesCheck)))
            .toList();
    return NodeAgent.inSequence(obsolete, record -> agents.remove(call, record).replaceWithVoid())
        .chain(() -> putChecks(view, owner, checks));
  }

  /** Stores standalone checks of a service, or of the node if the owner is null. */
  Uni<Void> putChecks(NodeView view, @Nullable ServiceEntry owner, CheckBatch checks) {
    String nodeAddress = view.address().orElse(node);
    String target = owner == null ? nodeAddress : GoFields.or(owner.address(), nodeAddress);
    return NodeAgent.inSequence(
        List.copyOf(checks.byId().entrySet()),
        check ->
            put(
                view,
                NodeRecords.checkId(check.getKey()),
                target,
                editor -> {
                  editor
                      .extras()
                      .put(Extras.Key.OWNER, owner == null ? "" : NodeRecords.owner(owner.key()));
                  editor.extras().put(Extras.Key.NODE_ADDRESS, checks.catalog() ? nodeAddress : "");
                  checks.put(editor, check.getKey(), check.getValue());
                }));
  }

  Uni<Void> put(NodeView view, String id, String address, Consumer<RegistrationEditor> edit) {
    Extras extras = new Extras(Map.of());
    extras.put(Extras.Key.NODE, node);
    extras.put(Extras.Key.ID, id);
    var instance =
        new Instance(
            address,
            UNUSED_PORT,
            List.of(),
            DiscoveryLimits.WEIGHT_DEFAULT,
            null,
            null,
            null,
            Collections.emptySortedSet(),
            extras.metadata());
    return agents
        .upsertRecord(
            call,
            NodeRecords.key(namespace, node, id),
            current -> {
              if (current == null) {
                Limits.requireAtMost(
                    "node.checks", view.recordCount() + 1L, NodeRecords.PER_NODE_MAX, "checks");
              }
              var editor =
                  new RegistrationEditor(
                      AgentOptions.NODES_SERVICE,
                      id,
                      current == null
                          ? new Registration(instance, new Presence.Persistent())
                          : current);
              editor.replaceDefinition(instance, address);
              edit.accept(editor);
              return editor.build().with(new Safeguards(config.flapDamping(), false));
            })
        .replaceWithVoid();
  }

  InstanceKey checkKey(String check) {
    return NodeRecords.key(namespace, node, NodeRecords.checkId(check));
  }
}
