package dev.muster.supervision.traffic;

import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ClusterClock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The request counts in this node's memory: a history for each process, and a chart for each
 * application. Non-blocking and thread-safe.
 */
public final class Traffic implements RequestHistory {
  /** How long a chart waits for a process's next report. It exceeds the default poll. */
  private static final long PATIENCE_MILLIS = 35_000;

  private static final int CANARY_STARTS_MAX = 100;

  private final ClusterClock clock;
  private final int processesMax;
  private final int applicationsMax;
  private final Map<Key, Application> applications = new ConcurrentHashMap<>();
  private final AtomicInteger processCount = new AtomicInteger();

  /** Names an application. */
  public record Key(String namespace, String application) {}

  private static final class Application {
    final Map<String, ProcessHistory> processes = new ConcurrentHashMap<>();
    final Chart chart = new Chart();
    final NavigableSet<Long> canaryStarts = new ConcurrentSkipListSet<>();

    /** When a caller that may register the application last sent counts; null if not lately. */
    volatile @Nullable Long registrarMillis;
  }

  public Traffic(ClusterClock clock) {
    this(
        clock,
        Heap.scaled(TrafficLimits.PROCESSES_MAX),
        Heap.scaled(TrafficLimits.APPLICATIONS_MAX));
  }

  Traffic(ClusterClock clock, int processesMax, int applicationsMax) {
    this.clock = clock;
    this.processesMax = processesMax;
    this.applicationsMax = applicationsMax;
  }

  /**
   * Adds a report. A mere reader, such as a developer's laptop, shows in the chart only if the
   * application has no registrar.
   *
   * @throws IgnoredCountsException if it contradicts earlier reports, or if there is no room
   */
  public void record(Arrival arrival) {
    Application application =
        applications.computeIfAbsent(
            new Key(arrival.report().namespace(), arrival.application()),
            first -> {
              requireRoom(applications.size() < applicationsMax);
              return new Application();
            });
    ProcessHistory history =
        application.processes.computeIfAbsent(
            arrival.client(),
            first -> {
              requireRoom(processCount.get() < processesMax);
              processCount.incrementAndGet();
              return new ProcessHistory(arrival);
            });
    if (arrival.sender().isRegistrar()) {
      application.registrarMillis = arrival.receivedMillis();
    }
    boolean isCharted = arrival.sender().isRegistrar() || application.registrarMillis == null;
    history.add(
        arrival,
        clock,
        (interval, role) -> {
          if (isCharted && isRetained(interval.toMillis())) {
            application.chart.add(interval, role);
            if (role == Arrival.Role.CANARY
                && application.canaryStarts.size() < CANARY_STARTS_MAX) {
              application.canaryStarts.add(interval.appliedMillis());
            }
          }
        });
  }

  private static void requireRoom(boolean hasRoom) {
    if (!hasRoom) {
      throw new IgnoredCountsException(
          "This node has reached its limit of processes or applications with request counts.");
    }
  }

  @Override
  public List<Interval> of(String namespace, String application, String client) {
    ProcessHistory history = find(new Key(namespace, application)).processes.get(client);
    return history == null || !isRetained(history.lastMillis()) ? List.of() : history.intervals();
  }

  @Override
  public boolean mayFailMost(String namespace, String application, String client) {
    ProcessHistory history = find(new Key(namespace, application)).processes.get(client);
    return history != null && history.mayFailMost();
  }

  /** Returns whether a history belongs to a process that still sends counts. */
  public boolean isCurrent(List<Interval> history) {
    return !history.isEmpty()
        && clock.ageMillis(history.get(history.size() - 1).toMillis())
            <= TrafficLimits.SILENCE_MILLIS;
  }

  /** Returns every step of an application's last hour, oldest first. */
  public List<Chart.Step> chart(Key key) {
    Application application = find(key);
    long nowMillis = clock.millis();
    long completeUntilMillis =
        application.processes.values().stream()
            .mapToLong(ProcessHistory::lastMillis)
            .filter(millis -> clock.ageMillis(millis) < PATIENCE_MILLIS)
            .reduce(nowMillis, Math::min);
    return application.chart.steps(nowMillis, completeUntilMillis);
  }

  /** Returns false if no request in an application's chart has failed. */
  public boolean mayHaveErrors(Key key) {
    return find(key).chart.mayHaveErrors(clock.millis());
  }

  /** Returns the recent moments at which processes of an application began to use a canary. */
  public NavigableSet<Long> canaryStarts(Key key) {
    return new TreeSet<>(find(key).canaryStarts);
  }

  /** Returns the applications of which a process has lately started or applied a change. */
  public Set<Key> reconfiguredWithin(long millis) {
    Set<Key> found = new HashSet<>();
    applications.forEach((key, application) -> {
      if (application.processes.values().stream()
          .anyMatch(process -> clock.ageMillis(process.appliedMillis()) < millis)) {
        found.add(key);
      }
    });
    return found;
  }

  /** Frees the memory of old counts, and of those in deleted namespaces. */
  void expire(Predicate<String> namespaceExists) {
    applications.keySet().removeIf(key -> !namespaceExists.test(key.namespace));
    for (Application application : applications.values()) {
      application.processes.values().removeIf(process -> !isRetained(process.lastMillis()));
      application.chart.expire(clock.millis());
      application.canaryStarts.removeIf(millis -> !isRetained(millis));
      Long registrarMillis = application.registrarMillis;
      if (registrarMillis != null && !isRetained(registrarMillis)) {
        application.registrarMillis = null;
      }
    }
    applications.values().removeIf(each -> each.processes.isEmpty() && each.chart.isEmpty());
    processCount.set(applications.values().stream().mapToInt(each -> each.processes.size()).sum());
  }

  private Application find(Key key) {
    return Objects.requireNonNullElseGet(applications.get(key), Application::new);
  }

  private boolean isRetained(long millis) {
    return clock.ageMillis(millis) <= TrafficLimits.HISTORY_MILLIS;
  }
}
