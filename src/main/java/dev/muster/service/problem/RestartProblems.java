package dev.muster.service.problem;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.reason.Reason;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.supervision.run.ProcessStatuses;
import dev.muster.supervision.run.ProcessStatuses.ItemStatus;
import dev.muster.supervision.run.ProcessStatuses.ProcessStatus;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Names the processes that use other values than they should until they restart: those that lack a
 * published change, and those that have started with one that was then taken back. Also reports
 * when Muster's own restarts cannot go on, and when only a new build helps.
 *
 * <p>People act on this list, so it asks for no restart that would spread a suspected change.
 *
 * @param suspicions the problems that speak against a published change
 */
record RestartProblems(State state, EffectiveConfigs configs, List<Finding> suspicions) {
  private static final int NAMES_MAX = 10;
  private static final Set<ProblemKind> SUSPICIONS =
      Set.of(ProblemKind.BAKE_FAILED, ProblemKind.CONFIG_REJECTED, ProblemKind.REQUESTS_FAILING);

  /** Returns one problem for each application, given the other problems that have been found. */
  static List<Finding> find(State state, EffectiveConfigs configs, List<Finding> others) {
    return new RestartProblems(
            state,
            configs,
            others.stream().filter(each -> SUSPICIONS.contains(each.kind())).toList())
        .find();
  }

  private List<Finding> find() {
    List<Finding> found = new ArrayList<>();
    for (String namespace : state.tree().children(NamespaceNodes.PROCESSES).keySet()) {
      var runs = new Runs(state, namespace, new RegisteredInstances());
      var statuses = new ProcessStatuses(state, namespace, runs, configs);
      var restarts = new Restarts(state, namespace);
      restarts.records().forEach(record -> ofRecord(namespace, record).ifPresent(found::add));

      for (String application : candidates(namespace, runs)) {
        List<ProcessStatus> rows = statuses.of(application, List.of());
        List<String> names =
            rows.stream()
                .filter(row -> isLeftToPerson(restarts, application, row))
                .flatMap(row -> nameIfDue(namespace, application, row).stream())
                .sorted()
                .toList();
        if (!names.isEmpty()) {
          String request = "Restart " + list(names) + ".";
          found.add(ProblemKind.RESTART_NEEDED.at(namespace, application, request));
        }
        ofBuild(namespace, application, rows).ifPresent(found::add);
      }
    }
    return found;
  }

  /**
   * Returns the applications in which a restart may be due. The statuses of all would take long.
   */
  private List<String> candidates(String namespace, Runs runs) {
    Processes processes = runs.processes();
    List<String> putOff = runs.deliveredItems().filter(runs::mayBePutOff).toList();
    Stream<ClientProcess> concerned =
        Withdrawals.items(state, namespace).isEmpty()
            ? Stream.concat(
                processes.readingOnce().stream(), processes.concernedBy(putOff, List.of()).stream())
            : processes.all().stream();
    return concerned
        .map(ClientProcess::application)
        .filter(Objects::nonNull)
        .distinct()
        .sorted()
        .toList();
  }

  private static Optional<Finding> ofRecord(String namespace, RestartRecord record) {
    Reason reason = record.progress().reason();
    ProblemKind kind =
        switch (record.progress().stage()) {
          case STOPPED -> ProblemKind.RESTARTS_STOPPED;
          case WAITING, PAUSED -> ProblemKind.RESTARTS_WAITING;
          case IDLE, MANUAL, RUNNING -> null;
        };
    // The failing application has the problem, and its name may be hidden from this one's team.
    return kind == null || record.progress().hold() == Hold.FAILED_ELSEWHERE
        ? Optional.empty()
        : Optional.of(kind.at(namespace, record.application(), reason.text()));
  }

  private static Optional<Finding> ofBuild(
      String namespace, String application, List<ProcessStatus> rows) {
    List<String> names =
        rows.stream()
            .filter(row -> row.run().isAlive())
            .filter(row -> row.items().stream().anyMatch(at -> at.status() == Status.NEEDS_BUILD))
            .map(RestartProblems::name)
            .sorted()
            .toList();
    String detail = "No restart applies them in " + list(names) + ".";
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(ProblemKind.BUILD_NEEDED.at(namespace, application, detail));
  }

  /** Returns false if Muster restarts a process itself, or still needs it as a spare. */
  private static boolean isLeftToPerson(Restarts restarts, String application, ProcessStatus row) {
    Cohort cohort = Cohort.ofProfiles(application, row.profiles(), false);
    RestartRecord record = restarts.find(cohort);
    return record == null
        || row.process() == null
        || (record.permits().isEmpty() && !restarts.manages(cohort, row.process().client()));
  }

  private Optional<String> nameIfDue(String namespace, String application, ProcessStatus row) {
    Run run = row.run();
    if (run.process() == null || !run.isAlive() || run.phase() == Run.Phase.DRAINING) {
      return Optional.empty();
    } else if (ProcessMark.CONTENDER.find(state, namespace, run.process().identity()) != null) {
      return Optional.empty(); // Its restart would not be recorded, as another problem explains.
    }
    // A client that has read once and never registered may have ended long ago.
    boolean readsOnce = run.readsOnce() && run.isRegistered();
    boolean isDue = false;
    for (ItemStatus item : row.items()) {
      boolean isOutdated =
          item.status() == Status.NEEDS_RESTART || (readsOnce && item.status() == Status.BEHIND);
      // Without a withdrawal, no retest needs a process that is up to date.
      if (isOutdated || Withdrawals.revision(state, namespace, item.item()) != 0) {
        Roster roster = roster(namespace, item.item());
        List<Cohort> retested =
            roster.retests().entrySet().stream()
                .filter(each ->
                    each.getKey().application().equals(application)
                        && each.getValue().awaitsResult())
                .map(Map.Entry::getKey)
                .toList();
        boolean isWanted =
            retested.isEmpty()
                ? isOutdated && !isSuspected(namespace, application, item.item())
                : retested.stream()
                    .anyMatch(cohort -> isAwaited(roster, cohort, run.client(), isOutdated));
        if (isOutdated && !isWanted) {
          return Optional.empty();
        }
        isDue |= isWanted;
      }
    }
    return isDue ? Optional.of(name(row)) : Optional.empty();
  }

  private static String name(ProcessStatus row) {
    return row.instance() == null ? row.run().client() : row.instance().id();
  }

  /** Returns the roster of an item's running rollout, or else of its bake time. */
  private Roster roster(String namespace, String item) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    if (rollout != null && !rollout.isHalted()) {
      return rollout.roster();
    }
    Release release = Releases.latest(state, namespace, item);
    Bake bake = release == null ? null : Bake.find(state, namespace, release);
    return bake == null ? Roster.EMPTY : bake.roster();
  }

  /**
   * A retest needs one restart without the change, for which it has a seat, and then one with it.
   */
  private static boolean isAwaited(
      Roster roster, Cohort cohort, String client, boolean isOutdated) {
    Retest retest = Objects.requireNonNull(roster.retests().get(cohort));
    return retest.phase() == Phase.WITHDRAWN
        ? roster.awaitsStartWithout(cohort, client)
        : isOutdated && retest.clients().indexOf(client) == 0;
  }

  private boolean isSuspected(String namespace, String application, String item) {
    return suspicions.stream()
        .anyMatch(each ->
            each.namespace().equals(namespace)
                && each.items().contains(item)
                && each.applications().contains(application));
  }

  private static String list(List<String> names) {
    String more =
        names.size() > NAMES_MAX ? " and %d more".formatted(names.size() - NAMES_MAX) : "";
    return String.join(", ", names.stream().limit(NAMES_MAX).toList()) + more;
  }
}
