package dev.muster.service.cluster;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.config.secret.DataKeys;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.ClusterNodes;
import dev.muster.store.replicated.peer.MasterKeyUse;
import dev.muster.store.replicated.peer.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a learner that cannot unwrap the data keys from becoming a voter, and so the leader. A key
 * that no voter can use is not required, so a cluster that has lost one can still be repaired.
 */
record LearnerKeys(ReplicatedStore store, ClusterNodes nodes) {
  /** Fails with a {@link MembershipException} if the member is a learner that lacks a key. */
  void check(String name) {
    State state = await(store.linearizable());
    ClusterStatus status = store.status();
    boolean isLearner =
        status.members().stream()
            .anyMatch(at -> at.name().equals(name) && at.role() == Role.LEARNER);
    if (!isLearner || DataKeys.masterKeyIds(state).isEmpty()) {
      return;
    }
    var learner = nodes.collectFrom(name);
    Map<String, NodeReport> all = await(nodes.collectChecks()).byNode();
    List<NodeReport> voters =
        status.voters().stream().map(all::get).filter(Objects::nonNull).toList();
    require(name, await(learner).byNode().get(name), voters);
  }

  static void require(String name, @Nullable NodeReport learner, List<NodeReport> voters) {
    if (learner == null) {
      throw new MembershipException(
          Reason.NOT_CAUGHT_UP, name + " is unreachable, or has not reported its master keys yet.");
    }
    Set<String> lacking = new TreeSet<>(learner.unusableMasterKeys());
    if (!voters.isEmpty()) {
      lacking.removeIf(id -> voters.stream().allMatch(at -> at.unusableMasterKeys().contains(id)));
    }
    // The learner may not have the data keys yet, and the next one gets a voter's first key.
    List<MasterKeyUse> own = learner.masterKeys();
    for (NodeReport voter : voters) {
      for (MasterKeyUse key :
          Objects.requireNonNullElse(voter.masterKeys(), List.<MasterKeyUse>of())) {
        if (own != null
            && voter.canUse(key)
            && (key.wraps() || key.dataKeys() > 0)
            && own.stream().noneMatch(at -> at.fingerprint().equals(key.fingerprint()))) {
          lacking.add(key.id());
        }
      }
    }
    if (!lacking.isEmpty()) {
      throw new MembershipException(
          Reason.MISSING_MASTER_KEY,
          ("%s could not read the secrets, because it has missing or wrong master keys: %s. Give it"
                  + " the voters' keys, and try again.")
              .formatted(name, String.join(", ", lacking)));
    }
  }
}
