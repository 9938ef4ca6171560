package dev.muster.config.restarter;

import dev.muster.config.controller.signal.Objection;
import dev.muster.config.reason.Reason;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One round's view of an application and profile. Immutable.
 *
 * @param record the stored one, with the latest baselines
 * @param gone the processes that have recently ended, or have committed their exit
 * @param doubt why the counts do not let the successors pass yet, or null
 * @param turnover what a further restart must wait for, because other processes come or go
 */
record Group(
    RestartRecord record,
    List<Seen> running,
    List<Replica> gone,
    @Nullable Objection doubt,
    @Nullable Status turnover) {

  List<Seen> select(Predicate<Seen> filter) {
    return running.stream().filter(filter).toList();
  }

  List<Seen> successors(Permit permit) {
    return select(each -> each.replica().succeeds(permit));
  }

  int well() {
    return select(Seen::isWell).size();
  }

  Stream<Need> needs() {
    return running.stream().flatMap(each -> Stream.ofNullable(each.need()));
  }

  Group with(RestartRecord other) {
    return new Group(other, running, gone, doubt, turnover);
  }

  Status stopped(Reason reason) {
    return Status.stopped(reason, record.application());
  }
}
