package dev.muster.discovery.registration;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.Prober.Target;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * A request to register an instance.
 *
 * @param checks the active health checks that the cluster runs
 * @param agent null for an instance that registers itself
 * @param declared null if the status follows only from heartbeats, checks and drains
 * @param registrant the client to record with the instance, or null to keep the recorded one
 */
public record Registration(
    Instance instance,
    List<CheckSpec> checks,
    Presence presence,
    @Nullable AgentOptions agent,
    @Nullable DeclaredStatus declared,
    Safeguards safeguards,
    @Nullable Registrant registrant) {
  /**
   * Validates the registration.
   *
   * @throws InvalidInstanceException if a check refers to an unknown port, two checks have the same
   *     id, or a tag contains a comma
   */
  public Registration {
    for (String tag : instance.tags()) {
      if (tag.indexOf(',') >= 0) {
        throw new InvalidInstanceException(
            "tags", "'" + tag + "' contains a comma, which separates tags in queries");
      }
    }
    checks =
        CheckSpec.checkAll(
            checks, instance.ports().stream().map(Port::name).collect(Collectors.toSet()));
  }

  public Registration(
      Instance instance, List<CheckSpec> checks, Presence presence, @Nullable AgentOptions agent) {
    this(instance, checks, presence, agent, null, Safeguards.ALL, null);
  }

  public Registration(Instance instance, List<CheckSpec> checks, Presence presence) {
    this(instance, checks, presence, null);
  }

  public Registration(Instance instance, Presence presence) {
    this(instance, List.of(), presence);
  }

  /** Returns a registration with the default weight and lease, and no labels. */
  public static Registration of(String address, int port) {
    return new Registration(Instance.of(address, port), Presence.Lease.DEFAULT);
  }

  public Registration with(Presence other) {
    return new Registration(instance, checks, other, agent, declared, safeguards, registrant);
  }

  public Registration with(List<CheckSpec> others) {
    return new Registration(instance, others, presence, agent, declared, safeguards, registrant);
  }

  public Registration with(DeclaredStatus status) {
    return new Registration(instance, checks, presence, agent, status, safeguards, registrant);
  }

  public Registration with(Safeguards others) {
    return new Registration(instance, checks, presence, agent, declared, others, registrant);
  }

  public Registration by(Registrant client) {
    return new Registration(instance, checks, presence, agent, declared, safeguards, client);
  }

  /** Adds the registrant to attributes that are about to be written. It is no change by itself. */
  PSortedMap<String, String> withRegistrant(PSortedMap<String, String> attributes) {
    return registrant == null ? attributes : registrant.writeTo(attributes);
  }

  public Bytes encode() {
    return encode(null);
  }

  /** Encodes the instance with the payload that another protocol's client expects to read back. */
  public Bytes encode(@Nullable String original) {
    Long graceMillis = presence instanceof Presence.Lease lease ? lease.graceMillis() : null;
    return StoredInstance.encode(instance, graceMillis, checks, original);
  }

  /** Replaces the address, weight and labels of a stored instance, and keeps everything else. */
  static Bytes replaceInstance(StoredInstance stored, Instance instance) {
    // The grace period is the only part of the presence that is stored with the instance.
    OptionalLong grace = stored.graceMillis();
    var presence =
        new Presence.Lease(
            DiscoveryLimits.TTL_MILLIS_DEFAULT, grace.isPresent() ? grace.getAsLong() : null);
    return new Registration(instance, stored.checks(), presence).encode(stored.originalPayload());
  }

  /** Returns whether registering can change the status even if the stored data stays the same. */
  boolean setsStatus() {
    return agent != null || declared != null;
  }

  /**
   * Returns the attributes of the instance's node after this registration.
   *
   * @param before the node that is changed or replaced, if any
   * @param base its attributes if it is changed, otherwise those of the new {@link
   *     InstanceLifetime}
   */
  PSortedMap<String, String> attributes(
      @Nullable Node before, PSortedMap<String, String> base, State state, long nowMillis) {
    InstanceStatus status =
        withCheckComponents(
            InstanceStatus.of(agent == null || before == null ? base : before.attributes()),
            nowMillis);
    if (agent == null && before != null && !checks.isEmpty()) {
      status = restartMovedChecks(status, StoredInstance.of(before), nowMillis);
    }
    if (declared != null) {
      status = declared.applyTo(status, nowMillis);
    } else if (agent == null) {
      // This is probably a new process, which has not reported its health yet.
      status =
          status.withComponentHealth(
              InstanceStatus.HEARTBEAT, Health.PASSING, "registration changed", nowMillis);
    } else {
      if (before == null
          || !InstanceLifetime.hasOwnLease(before)
          || !(presence instanceof Presence.Lease)) {
        status =
            status.withComponentHealth(
                InstanceStatus.HEARTBEAT, agent.reported(), InstanceStatus.NOT_CHECKED, nowMillis);
      } else if (status.isLeaseExpired() && status.protectedBy() == null) {
        // Registering renews the lease, but only a heartbeat restores the health.
        status =
            status.withComponentHealth(
                InstanceStatus.HEARTBEAT, Health.CRITICAL, "lease expired", nowMillis);
      }
      status =
          status
              .withComponentHealth(
                  InstanceStatus.LEASE,
                  Health.PASSING,
                  InstanceStatus.HEARTBEATS_RESUMED,
                  nowMillis)
              .withProtection(null);
    }
    String maintenance =
        hosts()
            .map(host -> HostMaintenance.maintenanceReason(state, host))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return AgentOptions.writeTo(
        agent, safeguards.writeTo(status.withMaintenance(maintenance).writeTo(base)));
  }

  /** Returns the guards under which the result of {@link #attributes} is still valid. */
  List<Guard> guards(InstanceKey key, @Nullable Node before, State state) {
    List<Guard> guards =
        new ArrayList<>(hosts().map(host -> HostMaintenance.unchangedGuard(state, host)).toList());
    guards.add(Copies.unchangedGuard(state, key));
    if (setsStatus() && before != null) {
      guards.add(new Guard.Modified(key.path(), before.stat().modifiedRevision()));
    }
    return guards;
  }

  private Stream<String> hosts() {
    return agent == null
        ? Stream.of(instance.address())
        : Stream.of(instance.address(), agent.host());
  }

  /** Reads a stored registration. Returns null unless it has {@link AgentOptions}. */
  static @Nullable Registration readAgentRegistration(Node node, @Nullable Session lease) {
    String host = AgentOptions.agentHost(node);
    if (host == null) {
      return null;
    }
    StoredInstance stored = StoredInstance.of(node);
    return new Registration(
        stored.instance(),
        stored.checks(),
        lease == null
            ? new Presence.Persistent()
            : new Presence.Lease(lease.ttlMillis(), stored.graceMillis().orElse(lease.ttlMillis())),
        new AgentOptions(
            host,
            InstanceStatus.of(node).health(InstanceStatus.HEARTBEAT),
            AgentOptions.removeAfterMillisOf(node)));
  }

  /** Gives new checks their initial health, and drops the components of removed checks. */
  InstanceStatus withCheckComponents(InstanceStatus before, long nowMillis) {
    InstanceStatus status = before;
    for (CheckSpec check : checks) {
      String component = InstanceStatus.CHECK + check.settings().id();
      if (!before.components().containsKey(component)) {
        status =
            status.withComponentHealth(
                component, check.settings().initial(), InstanceStatus.NOT_CHECKED, nowMillis);
      }
    }
    return status.retainComponents(this::isConfiguredComponent, nowMillis);
  }

  /**
   * Gives the checks whose address or port has changed their initial health. An agent's checks keep
   * theirs, as in Consul.
   */
  private InstanceStatus restartMovedChecks(
      InstanceStatus current, StoredInstance before, long nowMillis) {
    InstanceStatus status = current;
    for (CheckSpec old : before.checks()) {
      for (CheckSpec check : checks) {
        if (check.id().equals(old.id())
            && !Target.of(instance, check).equals(Target.of(before.instance(), old))) {
          String component = InstanceStatus.CHECK + check.id();
          status =
              status
                  .withComponentHealth(
                      component, check.settings().initial(), InstanceStatus.NOT_CHECKED, nowMillis)
                  .withComponentOutput(component, InstanceStatus.NOT_CHECKED, nowMillis);
        }
      }
    }
    return status;
  }

  private boolean isConfiguredComponent(String component) {
    return !component.startsWith(InstanceStatus.CHECK)
        || checks.stream()
            .anyMatch(check -> component.equals(InstanceStatus.CHECK + check.settings().id()));
  }
}
