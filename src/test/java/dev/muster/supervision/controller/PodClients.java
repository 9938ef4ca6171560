package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.Fleet.NS;

import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.Pod.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * The configuration clients of a {@link Fleet}'s processes. Each loads its files, starts or fails
 * with them, and reports the result.
 */
final class PodClients {
  private final Fleet fleet;
  private final ManualProcesses processes;
  private final StartupValues startupValues = new StartupValues();

  /**
   * A file as a process is served it.
   *
   * @param isCanary false for the previous content that a bake time's retest serves
   * @param startupValue see {@link StartupValues}
   */
  private record File(String item, Node node, boolean isCanary, Bytes startupValue) {
    long revision() {
      return node.stat().modifiedRevision();
    }

    Effect effect() {
      return Effect.of(node.data());
    }
  }

  PodClients(Fleet fleet, ManualProcesses processes) {
    this.fleet = fleet;
    this.processes = processes;
  }

  /** Gives a process what it is served now, if that has changed, and lets it react. */
  void load(Pod pod) {
    State state = fleet.store.local();
    var recipient = new Recipient(pod.client(), pod.address, pod.identity.labels());
    List<File> files = new ArrayList<>();
    boolean hasCanary = false;
    for (String item : pod.items()) {
      Node published = Configs.find(state, NS, item);
      Node served = Rollouts.select(state, NS, item, published, recipient);
      hasCanary |= served != published;
      if (served != null) {
        Bytes value = startupValues.of(item, served.data(), served == published);
        boolean isCanary = served != published && Rollouts.find(state, NS, item) != null;
        files.add(new File(item, served, isCanary, value));
      }
    }
    // A file that is gone has no revision to report on, so the others carry its report.
    boolean losesStartupValue = pod.isUp && losesStartupValue(pod, files);
    List<File> news =
        files.stream()
            .filter(file ->
                file.revision() != pod.revisions.getOrDefault(file.item, 0L)
                    || (losesStartupValue && files.size() < pod.revisions.size()))
            .sorted(Comparator.comparing(File::item))
            .toList();
    if (news.isEmpty() && files.size() == pod.revisions.size()) {
      return;
    }
    receive(pod, files, news, hasCanary);
    List<File> putOff =
        files.stream().filter(file -> losesStartupValue || isPutOff(pod, file)).toList();
    if (fleet.now() < pod.readyMillis) {
      pod.startup = () -> react(pod, news, putOff);
    } else {
      react(pod, news, putOff);
    }
  }

  private static boolean losesStartupValue(Pod pod, List<File> files) {
    var lost = new HashMap<>(pod.startupValues);
    files.forEach(file -> lost.remove(file.item));
    return !pod.overrides && !lost.values().stream().allMatch(Bytes.EMPTY::equals);
  }

  /** Stores the files in the process, and records their delivery as a server would. */
  private void receive(Pod pod, List<File> files, List<File> news, boolean hasCanary) {
    Set<Effect> effects = EnumSet.noneOf(Effect.class);
    pod.revisions = new TreeMap<>();
    for (File file : files) {
      pod.revisions.put(file.item, file.revision());
      if (!pod.isUp) {
        pod.startupValues.put(file.item, pod.startsFromCache ? Bytes.EMPTY : file.startupValue);
        pod.startedWithCanary = hasCanary && !pod.startsFromCache;
      }
      if (!pod.overrides && (news.contains(file) || !file.effect().actsAtStart())) {
        effects.add(file.effect());
      }
    }
    pod.hasCanary = hasCanary;
    pod.affectedMillis = pod.isUp && effects.equals(pod.effects) ? pod.affectedMillis : fleet.now();
    pod.effects = effects;
    pod.contents = files.stream().map(file -> file.node.data()).toList();
    Reading reading = Reading.ofEffective(pod.spec(), pod.revisions);
    if (pod.style == Pod.Style.WATCHER) {
      processes.recordUnnamed(NS, pod.identity, reading);
    } else {
      processes.record(NS, pod.identity, reading);
    }
    news.forEach(
        file -> fleet.deliveries.recordSent(NS, file.item, pod.client(), 0, file.revision()));
  }

  /** A report on a canary covers only the keys that the canary changes. */
  private static boolean isPutOff(Pod pod, File file) {
    return !pod.overrides
        && !file.startupValue.equals(pod.startupValues.getOrDefault(file.item, Bytes.EMPTY))
        && (!file.isCanary || !pod.isUp || file.effect().actsAtStart());
  }

  /** Completes a start or applies a change. */
  private void react(Pod pod, List<File> news, List<File> putOff) {
    boolean reports = pod.style.kind == Kind.OWN;
    boolean awaitsRestart = pod.isUp && putOff.stream().anyMatch(File::isCanary);
    if (pod.hasCanary && !awaitsRestart) {
      fleet.exposed.add(pod);
    }
    if (!pod.isUp && failsToStart(pod)) {
      fleet.pods.remove(pod);
      if (pod.reportsFailedStart || rejectsAndEnds(pod)) {
        news.forEach(
            file -> reject(pod, file, rejectsAndEnds(pod) ? "rejected" : Fleet.FAILED_START));
      }
      return;
    }
    // A client that cannot report counts as using what it has received.
    if (pod.hasCanary && !(awaitsRestart && reports)) {
      fleet.tried.add(pod.contents);
    }
    if (reports) {
      news.forEach(file -> report(pod, file, putOff.contains(file)));
    }
    if (pod.isUp) {
      pod.meter.split(fleet.now());
    } else {
      pod.meter = new Meter(pod, fleet.now());
    }
    pod.isUp = true;
    fleet.setUnready(pod, pod.isUnready);
    if (pod.effects.contains(Effect.KILLS)) {
      fleet.kill(pod);
    }
  }

  private static boolean failsToStart(Pod pod) {
    return pod.isBadBuild
        || rejectsAndEnds(pod)
        || pod.effects.contains(Effect.CRASH_AT_START)
        || (pod.style.kind != Kind.OWN && pod.effects.contains(Effect.WRONG_TYPE));
  }

  private static boolean rejectsAndEnds(Pod pod) {
    return pod.endsAfterRejecting && pod.effects.contains(Effect.RESTART);
  }

  private void report(Pod pod, File file, boolean isPutOff) {
    if (pod.effects.contains(Effect.WRONG_TYPE) || (pod.rejectsAtStart && !pod.isUp && isPutOff)) {
      reject(pod, file, "not a number");
      return;
    }
    // A client that starts does not know which keys have changed.
    UnusedKeys unused =
        pod.needsBuild
            ? UnusedKeys.of(List.of("effect"), null, false).withBuild(List.of("effect"), true)
            : UnusedKeys.of(null, pod.overrides ? Author.KEYS : null, pod.overrides && pod.isUp);
    fleet
        .deliveries
        .recordValid(NS, file.item, pod.client(), file.revision(), isPutOff, unused)
        .join();
  }

  private void reject(Pod pod, File file, String reason) {
    fleet.deliveries.recordReport(NS, file.item, pod.client(), file.revision(), reason).join();
  }
}
