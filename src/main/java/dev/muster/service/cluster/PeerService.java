package dev.muster.service.cluster;

import dev.muster.access.permission.Address;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reports the leader and the voters to any client, for protocols that use them as a health check.
 */
@Singleton
public class PeerService {
  private final ReplicatedStore store;

  PeerService(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Cluster addresses as {@code host:port}.
   *
   * @param leader empty while this node knows none
   */
  public record Voters(String leader, Map<String, String> byName) {
    public List<String> all() {
      return List.copyOf(byName.values());
    }
  }

  /**
   * Returns the voters as this node sees them.
   *
   * @param localAddress stands in for the address of a single node, which has no cluster port
   */
  public Uni<Versioned<Voters>> voters(Call call, String localAddress) {
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() -> Uni.createFrom().item(Versioned.of(voters(store.status(), localAddress))));
  }

  private static Voters voters(ClusterStatus status, String localAddress) {
    Map<String, String> addresses = new HashMap<>();
    for (ClusterStatus.Member member : status.members()) {
      addresses.put(member.name(), Objects.requireNonNullElse(member.address(), localAddress));
    }
    Map<String, String> voters = new LinkedHashMap<>();
    status.voters().forEach(name -> voters.put(name, addresses.getOrDefault(name, localAddress)));
    return new Voters(addresses.getOrDefault(status.leader(), ""), voters);
  }
}
