package dev.muster.config.check;

import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.harm.HarmFinding;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the running applications that read the items of a harm. */
public final class RunningReaders {
  private RunningReaders() {}

  /** Adds them to each finding that names no application yet. */
  public static List<HarmFinding> addTo(List<HarmFinding> findings, State state, String namespace) {
    return findings.stream()
        .map(finding ->
            finding.applications().isEmpty()
                ? finding.withReaders(of(state, namespace, finding.items()))
                : finding)
        .toList();
  }

  private static List<String> of(State state, String namespace, Set<String> items) {
    return ProcessIndex.of(state, namespace).running(items, Set.of()).stream()
        .flatMap(process -> Stream.ofNullable(process.application()))
        .toList();
  }
}
