package dev.muster.service.timeline;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Processes;
import dev.muster.discovery.history.HistoryLimits;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the starts of an application's processes that no service's history has. */
final class ProcessEntries {
  private ProcessEntries() {}

  /** Returns the starts of the known processes that have not registered, newest first. */
  static List<TimelineEntry> of(State state, String namespace, String application) {
    List<Start> starts = new ArrayList<>();
    for (ClientProcess each :
        Processes.of(state, namespace, new RegisteredInstances()).ofApplication(application)) {
      Node record = state.tree().find(ProcessRecord.path(namespace, each.identity()));
      if (record != null && each.instances().isEmpty() && each.singleReadMillis() == null) {
        starts.add(new Start(each.client(), each.createdRevision(), record.stat().createdMillis()));
      }
    }
    starts.sort(Comparator.comparingLong(Start::revision));
    List<List<Start>> waves = new ArrayList<>();
    for (Start each : starts) {
      if (waves.isEmpty()
          || each.millis - waves.getLast().getFirst().millis > HistoryLimits.AT_ONCE_MILLIS) {
        waves.add(new ArrayList<>());
      }
      waves.getLast().add(each);
    }
    return waves.reversed().stream().map(ProcessEntries::entry).toList();
  }

  private record Start(String client, long revision, long millis) {}

  private static TimelineEntry entry(List<Start> wave) {
    return new TimelineEntry(
        EntryKind.DEPLOYMENT,
        wave.getLast().revision,
        wave.getFirst().millis,
        wave.getLast().millis,
        "",
        null,
        TimelineEntry.abridge(wave.stream().map(Start::client).toList()) + ": Started",
        null,
        "running",
        null,
        null);
  }
}
