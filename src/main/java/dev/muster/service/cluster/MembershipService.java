package dev.muster.service.cluster;

import dev.muster.access.permission.Address;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.ClusterNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes the cluster's members and its leader. */
@Singleton
public class MembershipService {
  private final ClusterMembership membership;
  private final LearnerKeys learnerKeys;

  MembershipService(ClusterMembership membership, ReplicatedStore store, ClusterNodes nodes) {
    this.membership = membership;
    this.learnerKeys = new LearnerKeys(store, nodes);
  }

  public record ChangedMember(String name) {}

  /**
   * Adds a learner or a replica. A member receives all data, so this requires full administrative
   * access, as a backup does.
   */
  public Uni<Versioned<ChangedMember>> add(Call call, String name, String address, Role role) {
    call.recordAuditDetails(
        Action.CLUSTER_ADD,
        "cluster/members/" + name,
        Map.of("address", address, "role", role.name().toLowerCase(Locale.ROOT)));
    return call.perform(Action.CLUSTER_ADD, Address.ALL)
        .runBlocking(() -> {
          membership.add(name, address, role);
          return changed(name);
        });
  }

  /** Makes a learner a voter, and then removes the voter that it replaces, if any. */
  public Uni<Versioned<ChangedMember>> promote(Call call, String name, @Nullable String replaced) {
    call.recordAuditDetails(
        Action.CLUSTER_PROMOTE,
        "cluster/members/" + name,
        replaced == null ? Map.of() : Map.of("replaces", replaced));
    return call.perform(Action.CLUSTER_PROMOTE, ClusterService.CLUSTER)
        .runBlocking(() -> {
          learnerKeys.check(name);
          if (replaced == null) {
            membership.promote(name);
          } else {
            membership.replace(replaced, name);
          }
          return changed(name);
        });
  }

  public Uni<Versioned<ChangedMember>> remove(Call call, String name) {
    return call.perform(Action.CLUSTER_REMOVE, ClusterService.CLUSTER)
        .runBlocking(() -> {
          membership.remove(name);
          return changed(name);
        });
  }

  /** Transfers leadership to the target, or else to any other voter, and returns the new leader. */
  public Uni<Versioned<ChangedMember>> transferLeadership(Call call, @Nullable String target) {
    call.recordAuditDetails(
        Action.CLUSTER_TRANSFER,
        "cluster/leader",
        target == null ? Map.of() : Map.of("to", target));
    return call.perform(Action.CLUSTER_TRANSFER, ClusterService.CLUSTER)
        .runBlocking(() -> changed(membership.transferLeadership(target)));
  }

  private static Versioned<ChangedMember> changed(String name) {
    return Versioned.of(new ChangedMember(name));
  }
}
