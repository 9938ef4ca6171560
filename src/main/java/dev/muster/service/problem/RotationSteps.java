package dev.muster.service.problem;

import dev.muster.store.replicated.peer.ClusterNodes.ClusterReport;
import dev.muster.store.replicated.peer.MasterKeyUse;
import dev.muster.store.replicated.peer.NodeReport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the next step of a rotation of the master key: every member gets the newest key, every
 * member puts it first, the leader rewraps the data keys, and the other keys go. A step is named
 * only once all members have reported that the previous one is complete.
 *
 * @param byMember each member's keys, all of which it can use
 */
record RotationSteps(SortedMap<String, List<MasterKeyUse>> byMember) {
  /** Returns no step while a member's keys are unknown, or it cannot use one of them. */
  static List<Finding> next(ClusterReport report) {
    SortedMap<String, List<MasterKeyUse>> byMember = new TreeMap<>();
    for (Map.Entry<String, NodeReport> member : report.byNode().entrySet()) {
      List<MasterKeyUse> keys = member.getValue().masterKeys();
      if (keys == null || !member.getValue().unusableMasterKeys().isEmpty()) {
        return List.of();
      }
      byMember.put(member.getKey(), keys);
    }
    return report.unresponsive().isEmpty() ? new RotationSteps(byMember).next() : List.of();
  }

  private List<Finding> next() {
    if (all().map(MasterKeyUse::fingerprint).distinct().count() < 2) {
      return List.of();
    }
    MasterKeyUse newest = newest();
    Predicate<MasterKeyUse> isNewest = key -> key.fingerprint().equals(newest.fingerprint());
    List<Finding> lacking = unlessAny(isNewest, ProblemKind.MASTER_KEY_UNSHARED, newest);
    if (!lacking.isEmpty()) {
      return lacking;
    }
    if (all().filter(isNewest).noneMatch(key -> key.wraps() || key.dataKeys() > 0)) {
      return List.of(ProblemKind.MASTER_KEY_UNUSED.at("", "", name(newest)));
    }
    List<Finding> behind =
        unlessAny(isNewest.and(MasterKeyUse::wraps), ProblemKind.MASTER_KEY_NOT_FIRST, newest);
    if (!behind.isEmpty()) {
      return behind;
    }
    if (all().filter(isNewest.negate()).anyMatch(key -> key.dataKeys() > 0)) {
      return List.of(ProblemKind.MASTER_KEY_REWRAPPING.at("", "", name(newest)));
    }
    return byMember.entrySet().stream()
        .flatMap(member ->
            member.getValue().stream()
                .filter(isNewest.negate())
                .map(key -> ProblemKind.MASTER_KEY_RETIRED.at("", member.getKey(), name(key))))
        .toList();
  }

  /**
   * Returns the key that the cluster has begun to use last, or one that it has never used. Without
   * data keys nothing tells them apart, so the operator is asked about one that is not first.
   */
  private MasterKeyUse newest() {
    // A member that lags does not know yet that a key has been used.
    Map<String, Integer> generations =
        all()
            .collect(
                Collectors.toMap(MasterKeyUse::fingerprint, MasterKeyUse::generation, Math::min));
    return all()
        .max(
            Comparator.comparing(
                    (MasterKeyUse key) -> generations.getOrDefault(key.fingerprint(), 0))
                .thenComparing(key -> !isFirstEverywhere(key))
                .thenComparing(MasterKeyUse::id)
                .thenComparing(MasterKeyUse::fingerprint))
        .orElseThrow();
  }

  private boolean isFirstEverywhere(MasterKeyUse key) {
    return all()
        .filter(MasterKeyUse::wraps)
        .allMatch(at -> at.fingerprint().equals(key.fingerprint()));
  }

  /** Returns a problem for each member that has no key which passes a test. */
  private List<Finding> unlessAny(
      Predicate<MasterKeyUse> test, ProblemKind kind, MasterKeyUse key) {
    return byMember.entrySet().stream()
        .filter(member -> member.getValue().stream().noneMatch(test))
        .map(member -> kind.at("", member.getKey(), name(key)))
        .toList();
  }

  /** Returns a key's id, with its fingerprint if another key has that id too. */
  private String name(MasterKeyUse key) {
    boolean isAmbiguous =
        all()
            .anyMatch(
                at -> at.id().equals(key.id()) && !at.fingerprint().equals(key.fingerprint()));
    return isAmbiguous ? key.id() + " (fingerprint " + key.fingerprint() + ")" : key.id();
  }

  private Stream<MasterKeyUse> all() {
    return byMember.values().stream().flatMap(List::stream);
  }
}
