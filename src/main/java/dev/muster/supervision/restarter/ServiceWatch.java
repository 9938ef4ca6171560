package dev.muster.supervision.restarter;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.ProcessReaper;
import dev.muster.config.reason.Reason;
import dev.muster.config.restart.Permit;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.restarter.GroupRun.Presence;
import dev.muster.supervision.run.RecentRequests;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Follows which runs of one application and profile serve, and how many should. A new leader starts
 * a new watch, so its processes become available only 30 s later. Not thread-safe.
 */
final class ServiceWatch {

  /** An application that is short of processes and needs no restart is accepted after this time. */
  private static final long ACCEPT_MILLIS = 600_000;

  /** A client whose permit is withdrawn may stay drained for this long, if it gets no answer. */
  private static final long RESUME_MILLIS = 30_000;

  /** After an outage of Muster, a client may pause for 30 s, and then must be found again. */
  private static final long RECONNECT_MILLIS = 60_000;

  private final String namespace;
  private final RecentRequests requests;
  private final Contacts contacts;
  private final ClusterClock clock;
  private final RunHistory history;

  /** When each client last held an open permit. */
  private final Map<String, Long> permitMillis = new HashMap<>();

  private Map<RunHistory.Entry, GroupRun> previous = Map.of();
  private List<GroupRun> runs = List.of();
  private final List<GroupRun> leavers = new ArrayList<>();
  private long watchedMillis;
  private long shortMillis;
  private int servingMax;

  ServiceWatch(String namespace, RecentRequests requests, Contacts contacts, ClusterClock clock) {
    this.namespace = namespace;
    this.requests = requests;
    this.contacts = contacts;
    this.clock = clock;
    this.history = new RunHistory(requests::countedSinceMillis);
  }

  /** Takes the runs of one round, which stands for the time since the previous one. */
  void observe(
      List<Uptake> uptakes, List<Permit> permits, boolean judgesRequests, long elapsedMillis) {
    watchedMillis += elapsedMillis;
    permits.forEach(each -> permitMillis.put(each.client(), watchedMillis));
    permitMillis.values().removeIf(millis -> watchedMillis - millis > RESUME_MILLIS);
    List<Run> all = uptakes.stream().map(Uptake::run).toList();
    boolean registers = all.stream().anyMatch(Run::isRegistered);
    List<RunHistory.Entry> ended =
        history.observe(
            all,
            run -> presence(run, registers) == Presence.RUNNING && serves(run, judgesRequests),
            elapsedMillis);

    Map<RunHistory.Entry, GroupRun> current = new LinkedHashMap<>();
    for (Uptake uptake : uptakes) {
      RunHistory.Entry entry = history.of(uptake.run());
      boolean runs = entry.ending() == null;
      current.put(
          entry,
          new GroupRun(
              uptake,
              runs ? presence(uptake.run(), registers) : Presence.GONE,
              runs && entry.serves() ? entry.servingMillis() : null,
              Reason.NONE));
    }
    Stream<RunHistory.Entry> leaving =
        Stream.concat(
            ended.stream().filter(each -> each.ending() == RunHistory.Ending.IN_ORDER),
            current.entrySet().stream()
                .filter(each -> each.getValue().presence() == Presence.DRAINED)
                .map(Map.Entry::getKey));
    leaving
        .flatMap(entry -> Stream.ofNullable(previous.get(entry)))
        .filter(GroupRun::serves)
        .forEach(leavers::add);
    previous = current;
    runs = List.copyOf(current.values());
  }

  private Presence presence(Run run, boolean registers) {
    if (!run.isAlive()) {
      return Presence.GONE;
    } else if (isMissed(run)) {
      boolean isSilent = watchedMillis >= RECONNECT_MILLIS && contacts.areComplete();
      return isSilent ? Presence.GONE : Presence.AWAITED;
    } else if (run.phase() == Run.Phase.DRAINING && !permitMillis.containsKey(run.client())) {
      return Presence.DRAINED;
    }
    // Beside processes that register, one that neither does nor consents may be a job.
    boolean isPlainWorker = !registers && run.phase() == Run.Phase.READY;
    return run.isRegistered() || run.consent() != null || isPlainWorker
        ? Presence.RUNNING
        : Presence.COMING;
  }

  /**
   * A process that only registers may have read its configuration once, and so is never heard. One
   * that has just started may be newer than the latest collection of contacts.
   */
  private boolean isMissed(Run run) {
    return run.process() != null
        && (run.consent() != null || !run.isRegistered())
        && clock.ageMillis(run.start().millis()) >= Contacts.SILENCE_MILLIS
        && contacts.isMissed(namespace, run.process());
  }

  private boolean serves(Run run, boolean judgesRequests) {
    return (run.isReady() || requests.answersWhileUnready(run))
        && !(judgesRequests && requests.failsMost(run));
  }

  List<GroupRun> runs() {
    return runs;
  }

  /** Returns the serving runs that have left in order or were drained, until they are forgotten. */
  List<GroupRun> leavers() {
    return List.copyOf(leavers);
  }

  void forgetLeavers() {
    leavers.clear();
  }

  int serving() {
    return (int) runs.stream().filter(GroupRun::serves).count();
  }

  /**
   * Returns the number of processes that should serve, given that of the previous round. It falls
   * when a serving one leaves in order, but not for a crash or a committed exit.
   */
  int size(int before) {
    return Math.max(before - leavers.size(), (int) runs.stream().filter(this::isProven).count());
  }

  /**
   * A crashed process seems to serve for some seconds beside its replacement. So a process counts
   * only if it was heard from after all that count had begun to serve.
   */
  private boolean isProven(GroupRun run) {
    ClientProcess process = run.run().process();
    return run.isAvailable()
        || (run.hasServed(2 * ProcessReaper.ROUND_MILLIS)
            && process != null
            && contacts.isInContact(namespace, process));
  }

  /**
   * Returns the size at which to take the application as it is, once it has been short of processes
   * for ten minutes without needing a restart. That is the most that served in this time.
   */
  OptionalInt accept(boolean isShortAndIdle, long elapsedMillis) {
    boolean isOver = shortMillis >= ACCEPT_MILLIS;
    servingMax = shortMillis == 0 ? serving() : Math.max(servingMax, serving());
    shortMillis = isShortAndIdle && !isOver ? shortMillis + elapsedMillis : 0;
    return isShortAndIdle && isOver ? OptionalInt.of(servingMax) : OptionalInt.empty();
  }
}
