package dev.muster.supervision.restarter;

import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.signal.Signals;
import dev.muster.supervision.run.RunChanges;
import dev.muster.supervision.run.Runs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the rounds of one namespace's restarts during one leader's term. Not thread-safe. */
final class NamespaceWatch {

  /** The pause between two looks at an application that has nothing to restart. */
  private static final long IDLE_INTERVAL_MILLIS = 5_000;

  private final RegisteredInstance.Decoder registry;
  private final Signals signals;
  private final Contacts contacts;
  private final Map<String, Application> applications = new HashMap<>();
  private long idleMillis = IDLE_INTERVAL_MILLIS;

  /** The state in which the idle applications were last brought up to date. */
  private RunChanges.@Nullable Checkpoint swept;

  /** The applications that may have consents of forgotten processes. */
  private final Set<String> unpruned = new TreeSet<>();

  /** The latest reading of an application, and the watches of its groups. */
  private static final class Application {
    final Map<Cohort, GroupWatch> watches = new HashMap<>();
    SortedMap<Cohort, GroupReader.Reading> readings = new TreeMap<>();
    long readRevision = -1;
    long unobservedMillis;

    /**
     * Returns whether its processes run what they are served, so that only their own news matter.
     */
    boolean isSettled() {
      return !readings.isEmpty()
          && readings.values().stream().allMatch(GroupReader.Reading::isSettled);
    }
  }

  NamespaceWatch(RegisteredInstance.Decoder registry, Signals signals, Contacts contacts) {
    this.registry = registry;
    this.signals = signals;
    this.contacts = contacts;
  }

  /** Returns the changes of each transaction that this round calls for. */
  List<List<Change>> advance(Restarts restarts, long elapsedMillis) {
    State state = restarts.state();
    String namespace = restarts.namespace();
    idleMillis += elapsedMillis;
    boolean includesIdle = idleMillis >= IDLE_INTERVAL_MILLIS;
    idleMillis = includesIdle ? 0 : idleMillis;
    long changed =
        Math.max(
            Runs.lastChange(state, namespace), Processes.lastChange(state, Bake.path(namespace)));

    List<RestartRecord> records = restarts.records();
    Set<String> names = new TreeSet<>(restarts.applications());
    Set<String> active = new HashSet<>();
    for (RestartRecord record : records) {
      names.add(record.application());
      if (record.progress().stage() != Stage.IDLE) {
        active.add(record.application());
      }
    }
    applications.keySet().retainAll(names);
    var updates = new RestartUpdates(restarts);
    List<List<Change>> transactions = new ArrayList<>();
    List<Ledger> ledgers = new ArrayList<>();
    if (includesIdle && (swept == null || changed > swept.revision())) {
      transactions.add(sweep(restarts, active));
    }
    GroupReader reader = null;
    for (String name : names) {
      Application application = applications.computeIfAbsent(name, first -> new Application());
      application.unobservedMillis += elapsedMillis;
      if (includesIdle || active.contains(name)) {
        if (changed > application.readRevision) {
          reader =
              reader != null
                  ? reader
                  : new GroupReader(restarts, new Runs(state, namespace, registry));
          application.readings = reader.read(name);
          application.readRevision = state.revision();
        }
        observe(restarts, application, ledgers, transactions);
      }
    }
    var gates = new Gates(namespace, restarts.paused(), freezeMillis(restarts));
    var spread = new Spread(namespace, ledgers, records);
    // An application that is down gets its turn first, because the change may be its cure.
    ledgers.sort(Comparator.comparing(each -> each.group().count(GroupRun::serves) > 0));
    for (Ledger ledger : ledgers) {
      transactions.add(updates.of(new Restarter(ledger, gates, spread).decide(state.revision())));
    }
    return transactions;
  }

  /**
   * Marks the readings of the idle applications that no write has concerned as current. Returns the
   * changes that delete the consents of forgotten processes.
   */
  private List<Change> sweep(Restarts restarts, Set<String> active) {
    State state = restarts.state();
    Processes processes = Processes.of(state, restarts.namespace(), registry);
    RunChanges.Checkpoint before = swept;
    swept = new RunChanges.Checkpoint(state, restarts.namespace(), processes);
    var changes =
        before == null ? null : new RunChanges(before, state, restarts.namespace(), processes);
    Predicate<String> isConcerned = name -> changes == null || changes.concern(name);
    applications.forEach((name, application) -> {
      if (before != null
          && application.readRevision == before.revision()
          && !active.contains(name)
          && application.isSettled()
          && !isConcerned.test(name)) {
        application.readRevision = state.revision();
      }
    });
    restarts.applications().stream().filter(isConcerned).forEach(unpruned::add);
    List<Change> deletions = new RestartUpdates(restarts).forgetConsents(processes, unpruned);
    if (deletions.isEmpty()) {
      unpruned.clear();
    }
    return deletions;
  }

  /** Adds the ledger of each of an application's groups, or the changes that it needs instead. */
  private void observe(
      Restarts restarts,
      Application application,
      List<Ledger> ledgers,
      List<List<Change>> changes) {
    var updates = new RestartUpdates(restarts);
    long elapsedMillis = application.unobservedMillis;
    application.unobservedMillis = 0;
    application.watches.keySet().retainAll(application.readings.keySet());
    application.readings.forEach((cohort, reading) -> {
      RestartRecord record = restarts.find(cohort);
      if (record == null) {
        changes.add(updates.create(cohort));
      } else if (!reading.hasConsents() && record.permits().isEmpty()) {
        changes.add(updates.delete(cohort));
      } else {
        ledgers.add(
            application
                .watches
                .computeIfAbsent(
                    cohort,
                    first -> new GroupWatch(signals, contacts, restarts.namespace(), cohort))
                .observe(record, reading, elapsedMillis));
      }
    });
  }

  private @Nullable Long freezeMillis(Restarts restarts) {
    long nowMillis = signals.clock().millis();
    return ChangeRule.of(restarts.state(), restarts.namespace()).freezes().stream()
        .filter(each -> each.fromMillis() <= nowMillis && nowMillis < each.untilMillis())
        .map(ChangeRule.Freeze::fromMillis)
        .max(Long::compare)
        .orElse(null);
  }
}
