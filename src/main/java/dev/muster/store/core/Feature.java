package dev.muster.store.core;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Replicated behavior that all members switch on at the same log position. The leader enables a
 * feature once every member has announced that it supports it. The numbers are permanent.
 *
 * <p>Old logs must replay to the same state, so the state machine and its codecs ask for every
 * feature. Other code asks only for the {@link #NEWEST}.
 */
public enum Feature {
  /** The rules of the first release. The first leader of a cluster enables it. */
  BASELINE(1),

  /** Deletions, health changes, sign-ins and leader tasks are accepted at the data budget. */
  BUDGET_RESERVE(2),

  /**
   * Allows catalog data that other products' APIs need, such as Consul's nodes and longer metadata.
   */
  EXTENDED_CATALOG(3),

  /** Allows {@link Change.Move}, large change requests, Git sources and webhooks. */
  CHANGE_PIPELINE(4),

  /** Allows bridges to other registries, and the instances that they copy. */
  BRIDGES(5),
  /**
   * Allows {@link Change.Merge}, {@link Change.Prune} and {@link Guard.Attribute}, with which
   * concurrent writes of an item do not conflict.
   */
  CONCURRENT_WRITES(6),
  /**
   * Allows rollouts of whole changes, sources with several repositories, exclusions, a pinned
   * commit or labels, reports of values that need a restart, and bridges with several URLs, a
   * private CA or the copies of a deleted bridge.
   */
  WHOLE_CHANGES(7),
  /** Entries carry the steady clock of a {@link Timeline}. Allows {@link Command.SetClock}. */
  CLUSTER_CLOCK(8),
  /** Allows bridges to other Muster clusters and to Kubernetes. */
  REGIONS(9),
  /** Allows the records of processes, of their applications' reads and of rejected items. */
  PROCESSES(10),

  /** Allows the records of changes, and several changes of one source in progress at once. */
  CHANGE_RECORDS(11),

  /**
   * Allows rollouts that select their clients from the records of processes, metric checks, bake
   * times and a namespace's default rollout.
   */
  CANARY_EVIDENCE(12),

  /** Allows Spring labels that share their files instead of having items of their own. */
  SHARED_LABELS(13),

  /** Allows a Kubernetes bridge to restrict applications, and to mark its copies as unreachable. */
  KUBERNETES_BRIDGE(14),
  /** Allows a standby to follow a namespace's setup, and an old primary to refuse changes. */
  STANDBY(15),

  /**
   * Allows the retests of canaries and bake times, the records of bake times, writes without one,
   * and a namespace's connection to Prometheus.
   */
  RETESTS(16),

  /**
   * Allows request counts between members, trials that judge requests and record their baselines
   * and evidence, and namespaces that require a canary.
   */
  SIGNALS(17),
  /**
   * Allows trials that judge failures inside a process, and reports of unread and build-time keys.
   */
  STARTUP_VALUES(18),
  /** Allows the consents and permits with which Muster restarts processes. */
  RESTARTS(19),

  /** Allows restarts by the rules of a rolling update, with a permit for each process. */
  ROLLING_RESTARTS(20),

  /** Gives a process that takes over an instance's id a lease of its own. */
  LEASE_OWNERS(21),

  /** Allows the history of services, and the writes that name their actor for it. */
  SERVICE_HISTORY(22),

  /** Allows weight rules and rollouts that compare versions with a prefix or a suffix. */
  VERSION_SPELLINGS(23),

  /** Allows health checks with larger requests, longer intervals and higher thresholds. */
  LARGE_CHECKS(24),

  /** Allows {@link Change.Drop}, which deletes a namespace of any size in one revision. */
  SAFE_DEFAULTS(25),

  /** Allows the records and rules that members of the {@link #PREVIOUS_RELEASE} do not know. */
  FULL_HISTORY(26);

  /** The oldest release whose members may run beside this one's. */
  public static final String PREVIOUS_RELEASE = "0.10.0";

  /** The features of that release. A node serves no request until they are all enabled. */
  public static final Set<Feature> RELEASED =
      Collections.unmodifiableSet(EnumSet.range(BASELINE, SAFE_DEFAULTS));

  /** The one feature that this release adds. */
  public static final Feature NEWEST = FULL_HISTORY;

  private final int number;

  Feature(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
