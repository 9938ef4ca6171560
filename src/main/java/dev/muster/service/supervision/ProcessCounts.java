package dev.muster.service.supervision;

import dev.muster.supervision.run.ProcessStatuses.ProcessStatus;
import dev.muster.supervision.run.Status;
import java.util.Collections;
import java.util.List;

/** The number of an application's processes, and of those with each status or a failed instance. */
public record ProcessCounts(
    int total,
    int current,
    int unknown,
    int needsBuild,
    int needsRestart,
    int behind,
    int rollingOut,
    int rejecting,
    int denied,
    int unhealthy) {
  static ProcessCounts of(List<ProcessStatus> processes) {
    List<Status> all = processes.stream().map(ProcessStatus::status).toList();
    return new ProcessCounts(
        all.size(),
        Collections.frequency(all, Status.CURRENT),
        Collections.frequency(all, Status.UNKNOWN),
        Collections.frequency(all, Status.NEEDS_BUILD),
        Collections.frequency(all, Status.NEEDS_RESTART),
        Collections.frequency(all, Status.BEHIND),
        Collections.frequency(all, Status.ROLLING_OUT),
        Collections.frequency(all, Status.REJECTING),
        Collections.frequency(all, Status.DENIED),
        (int)
            processes.stream()
                .map(ProcessStatus::instance)
                .filter(
                    each -> each != null && each.criticalSinceMillis() != null && !each.isDrained())
                .count());
  }
}
