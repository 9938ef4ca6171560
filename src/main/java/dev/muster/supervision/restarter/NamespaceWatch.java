package dev.muster.supervision.restarter;

import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.Change;
import dev.muster.supervision.controller.signal.Signals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds of one namespace's restarts during one leader's term. A round observes the
 * applications that are due, and then decides. Not thread-safe.
 */
final class NamespaceWatch {
  /** The pause between two looks at an application that has nothing to restart. */
  private static final long IDLE_INTERVAL_MILLIS = 5_000;

  private final Signals signals;
  private final Contacts contacts;
  private final ReadingCache readings;
  private final Map<String, Application> applications = new HashMap<>();
  private long idleMillis = IDLE_INTERVAL_MILLIS;

  /** The applications that may have consents of forgotten processes. */
  private final Set<String> unpruned = new TreeSet<>();

  private static final class Application {
    final Map<Cohort, GroupWatch> watches = new HashMap<>();
    long unobservedMillis;
  }

  /**
   * The groups that a round has looked at.
   *
   * @param optedIn the groups that have no record yet
   * @param optedOut the groups that have neither consents nor permits any more
   * @param ledgers all other groups
   */
  private record Observation(List<Cohort> optedIn, List<Cohort> optedOut, List<Ledger> ledgers) {}

  NamespaceWatch(RegisteredInstance.Decoder registry, Signals signals, Contacts contacts) {
    this.readings = new ReadingCache(registry);
    this.signals = signals;
    this.contacts = contacts;
  }

  /** Returns the changes of each transaction that this round calls for. */
  List<List<Change>> advance(Restarts restarts, long elapsedMillis) {
    List<RestartRecord> records = restarts.records();
    Set<String> all = new TreeSet<>(restarts.applications());
    records.forEach(record -> all.add(record.application()));
    Set<String> restarting =
        records.stream()
            .filter(record -> record.progress().stage() != Stage.IDLE)
            .map(RestartRecord::application)
            .collect(Collectors.toCollection(TreeSet::new));
    track(all, elapsedMillis);

    List<List<Change>> transactions = new ArrayList<>();
    Set<String> due = restarting;
    if (idleMillis >= IDLE_INTERVAL_MILLIS) {
      idleMillis = 0;
      due = all;
      readings
          .revalidate(restarts, restarting)
          .ifPresent(writes -> transactions.add(pruneConsents(restarts, writes)));
    }
    Observation observation = observe(restarts, due);
    transactions.addAll(decide(restarts, records, observation, signals.clock().millis()));
    return transactions;
  }

  /** Lets time pass for these applications, and forgets all others. */
  private void track(Set<String> names, long elapsedMillis) {
    idleMillis += elapsedMillis;
    readings.retain(names);
    applications.keySet().retainAll(names);
    for (String name : names) {
      applications.computeIfAbsent(name, _ -> new Application()).unobservedMillis += elapsedMillis;
    }
  }

  /** Returns the changes that delete some of the consents of forgotten processes. */
  private List<Change> pruneConsents(Restarts restarts, ReadingCache.Writes writes) {
    restarts.applications().stream().filter(writes.concern()).forEach(unpruned::add);
    List<Change> deletions =
        new RestartUpdates(restarts).forgetConsents(writes.processes(), unpruned);
    if (deletions.isEmpty()) {
      unpruned.clear();
    }
    return deletions;
  }

  private Observation observe(Restarts restarts, Set<String> names) {
    var found = new Observation(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    readings
        .read(restarts, names)
        .forEach((name, groups) -> {
          Application application = Objects.requireNonNull(applications.get(name));
          application.watches.keySet().retainAll(groups.keySet());
          groups.forEach((cohort, reading) -> {
            RestartRecord record = restarts.find(cohort);
            if (record == null) {
              found.optedIn.add(cohort);
            } else if (!reading.hasConsents() && record.permits().isEmpty()) {
              found.optedOut.add(cohort);
            } else {
              GroupWatch watch =
                  application.watches.computeIfAbsent(
                      cohort, _ -> new GroupWatch(signals, contacts, restarts.namespace(), cohort));
              found.ledgers.add(watch.observe(record, reading, application.unobservedMillis));
            }
          });
          application.unobservedMillis = 0;
        });
    return found;
  }

  /** Returns a transaction for each observed group, which is empty if nothing is to be done. */
  private static List<List<Change>> decide(
      Restarts restarts, List<RestartRecord> records, Observation observation, long nowMillis) {
    var updates = new RestartUpdates(restarts);
    var gates =
        new Gates(restarts.namespace(), restarts.paused(), freezeMillis(restarts, nowMillis));
    var spread = new Spread(restarts.namespace(), observation.ledgers, records);
    List<List<Change>> transactions = new ArrayList<>();
    observation.optedIn.forEach(cohort -> transactions.add(updates.create(cohort)));
    observation.optedOut.forEach(cohort -> transactions.add(updates.delete(cohort)));
    // An application that is down gets its turn first, because the change may be its cure.
    observation.ledgers.stream()
        .sorted(Comparator.comparing(ledger -> ledger.group().count(GroupRun::serves) > 0))
        .map(ledger -> new Restarter(ledger, gates, spread).decide(restarts.state().revision()))
        .forEach(step -> transactions.add(updates.of(step)));
    return transactions;
  }

  /** Returns when the latest freeze that is in force began, or null if none is. */
  private static @Nullable Long freezeMillis(Restarts restarts, long nowMillis) {
    return ChangeRule.of(restarts.state(), restarts.namespace()).freezes().stream()
        .filter(each -> each.fromMillis() <= nowMillis && nowMillis < each.untilMillis())
        .map(ChangeRule.Freeze::fromMillis)
        .max(Long::compare)
        .orElse(null);
  }
}
