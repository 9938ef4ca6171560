package dev.muster.supervision.run;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.restart.Consent;
import dev.muster.config.rollout.Audience;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One start of a process, as the replicated state shows it. All nodes agree on it, and it knows no
 * trial. Immutable.
 *
 * @param client its name or, for an instance without a known client, the instance's id
 * @param process null if it has no record: an instance without a known client, or a client whose
 *     record is still being written
 * @param spec its request for an effective configuration, or null if it reads single items
 * @param consent null unless it has opted in to restarts
 * @param items what it has of each item that it has received
 */
public record Run(
    String client,
    @Nullable ClientProcess process,
    Kind kind,
    @Nullable ClientSpec spec,
    Start start,
    Phase phase,
    RunHealth health,
    @Nullable Consent consent,
    SortedMap<String, RunItem> items) {

  /** The write that first showed the run. It is {@link #UNKNOWN} without a record. */
  public record Start(long revision, long millis) {
    static final Start UNKNOWN = new Start(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public enum Phase {
    /** It has yet to become ready or, without a health check, to report a successful start. */
    STARTING,
    READY,
    UNREADY,
    /** It is out of traffic on purpose: for an operator, for a restart, or to shut down. */
    DRAINING,
    /** Its lease has expired, so it has crashed or cannot reach Muster. */
    SILENT,
    ENDED,
    /** Nothing tells how it does, or its instance cannot be told from those of other processes. */
    UNKNOWN
  }

  /** Returns the name by which operators know it. */
  public String name() {
    return health.instances().size() == 1 ? health.instances().get(0).id() : client;
  }

  /** Returns the address of its connection or else of its instance; empty if neither is known. */
  public String address() {
    if (process != null) {
      return process.identity().address();
    }
    return isRegistered() ? health.instances().get(0).address() : "";
  }

  /** Returns what a rollout selects it by. */
  public Audience.Recipient recipient() {
    return new Audience.Recipient(
        client, address(), process == null ? Map.of() : process.identity().labels());
  }

  /** Returns whether it loads its configuration only when it starts. */
  public boolean readsOnce() {
    return kind == Kind.READS_ONCE;
  }

  /** Returns whether it lacks the right to register, as on a developer's laptop. */
  public boolean isReader() {
    return process != null && process.identity().isReader() && !isRegistered();
  }

  public boolean isRegistered() {
    return !health.instances().isEmpty();
  }

  public boolean isEnded() {
    return phase == Phase.ENDED;
  }

  /** Returns whether Muster has committed its exit. It may still be shutting down. */
  public boolean hasExited() {
    return says(Consent::exiting);
  }

  /** Returns whether it has ended, or will because its exit is committed. */
  boolean isOver() {
    return isEnded() || hasExited();
  }

  /** Returns false once it has ended, has fallen silent or has committed its exit. */
  public boolean isAlive() {
    return phase != Phase.ENDED && phase != Phase.SILENT && !hasExited();
  }

  /** Returns whether it is ready, or would be without a drain. */
  public boolean isReady() {
    return phase == Phase.READY || (phase == Phase.DRAINING && health.unreadyMillis() == null);
  }

  /** Returns whether its client reports, but has not done so yet. */
  public boolean owesFirstReport() {
    return items.values().stream().anyMatch(RunItem::isReporting)
        && items.values().stream().noneMatch(RunItem::hasReported);
  }

  /** Tests its consent. Returns false if it has not opted in. */
  public boolean says(Predicate<Consent> statement) {
    return consent != null && statement.test(consent);
  }

  /** Returns what it has made of some revisions, given by item. */
  public Use use(Map<String, Long> revisions) {
    Use use = Use.NONE;
    for (RunItem item : items.values()) {
      Long revision = revisions.get(item.name());
      if (revision != null) {
        use = use.and(item.find(revision).map(RunItem.Receipt::use).orElse(Use.NONE));
      }
    }
    return use;
  }

  /** Like {@link #use}, for statuses. A run that has gone counts only with a rejection. */
  public Optional<Use> countedUse(Map<String, Long> revisions) {
    return Optional.of(use(revisions))
        .filter(use -> use == Use.REJECTED || (use != Use.NONE && isAlive()));
  }

  /** Returns whether one of some items matches a test. */
  public boolean has(Collection<String> names, Predicate<RunItem> test) {
    return items.values().stream().anyMatch(item -> names.contains(item.name()) && test.test(item));
  }

  /** Returns the layers of its effective configurations. */
  public List<RunItem> layers() {
    return process == null
        ? List.of()
        : process
            .readings()
            .filter(Reading::isEffective)
            .flatMap(each -> each.revisions().keySet().stream())
            .distinct()
            .flatMap(name -> Stream.ofNullable(items.get(name)))
            .toList();
  }
}
