package dev.muster.config.reason;

import dev.muster.error.SuggestedCommand;
import java.util.List;
import java.util.stream.Stream;

/**
 * The statements that a {@link Reason} consists of, with their wording. The names and the order of
 * the values are stored, but the wording may change.
 */
public enum ReasonKind {
  /** Words without values, such as an operator's message or an error. */
  TEXT("%s"),
  /** Introduces a cohort. A reason is hidden from other teams only if it names its application. */
  ABOUT("%s:"),
  MORE("And %s more."),

  // Failures.
  REJECTED("%s failed to apply the new content."),
  REJECTED_BY("%s rejected it."),
  /** A client, its name with any items, and its message, which may contain a secret. */
  CLIENT_MESSAGE("%2$s: %3$s"),
  NO_LONGER_LOADS("The files of '%s' have changed, and no longer load with this change."),
  UNHEALTHY("%s turned unhealthy."),
  UNHEALTHY_TWICE("%s was unhealthy both times that it had this change, and healthy without it."),
  /** A service and the output of a health check, which may contain a secret. */
  CHECK_OUTPUT("Its check said: \"%2$s\"."),
  DIED("%s died."),
  EXITED("%s exited."),
  NOT_STARTED("%s could not start."),
  STARTED_UNHEALTHY("%s turned unhealthy at the start."),
  SERVER_ERRORS("%s failed %s of %s requests with the change, and %s of %s without it."),
  CLIENT_ERRORS(
      "%s returned a 4xx status for %s of %s requests with the change, and %s of %s without it."),
  SLOW_REQUESTS(
      "%s took over %6$s ms for %s of %s requests with the change, and %s of %s without it."),
  LOGGED_ERRORS("%s logged %s errors from %s with the change, and %s in the %s before."),
  LOGGED_MORE_THAN_OTHERS(
      "%s logged %s errors from %s with the change, against %s in as much time without it."),
  FAILED_CALLS("%s failed %s of %s calls through %s with the change, and %s of %s without it."),
  METRIC_VALUE("The metric is %s for %s, above its limit of %s."),
  METRIC_EXCEEDED("The metric is above its limit for %s."),

  // Where to look for the cause.
  /** An item and a client's report on it, which may contain a secret. */
  START_REPORT("It reported: \"%2$s\"."),
  /** An application, and its sources with their counts. */
  NEW_FAILURES("%s had more failures than before: %s."),
  SEE_LOG("See the log of %s around %s."),
  /** An item and some of its keys. */
  CHANGED_KEYS("The change edits %2$s in %1$s."),
  CHANGED_ITEM("The change edits %s."),

  // The course of a retest.
  TAKEN_FROM_CANARIES("Muster withdrew the change from the canaries."),
  NO_LONGER_SERVED(
      "Muster no longer serves the change, but a process that started with it keeps it."),
  TAKEN_FROM_ONE("Muster withdrew the change from one process, or the next to start."),
  TRIES_AGAIN("It tries again after two minutes without a failure."),
  APPLICATION_RECOVERED("The application recovered, so Muster gave it again."),
  RECOVERED("%s recovered, so Muster gave it again."),
  FAILED_AGAIN("That is the second failure with this change, after a recovery without it."),
  FAILED_AGAIN_WITHOUT_RESTART("That is its second failure since it started with the change."),
  PEERS_WELL("The processes without the change stayed healthy."),
  REPLACEMENT_WELL("A process without the change then stayed healthy."),
  NO_RETEST("There was no retest, because that would take another start with the change."),
  CHECK_TURNED_OFF("That check was then turned off."),
  SAME_WITHOUT("Processes did the same without the change."),
  OTHERS_RECOVERED("The processes that still had it recovered."),
  NOT_REPEATED("The failure did not come back."),
  NO_RECOVERY("No recovery followed within %s minutes."),
  NO_RESULT("The retest had no result within %s minutes."),
  NO_CONTROL(
      "Other applications run the change well, and no second process could rule out an outage, so the change stays."),
  NO_VERDICT("The change may not be the cause, but Muster restarts no further process for it."),
  OUT_OF_TIME("The time ran out before the result."),
  NOT_WITHDRAWN("That failed, because %s."),

  // Missing evidence.
  JUST_UNHEALTHY("A process of %s has just turned unhealthy."),
  HEALTH_UNKNOWN(
      "The health of %2$s is unknown, because several clients of %1$s share one address."),
  STILL_STARTING("A process of %s is still starting."),
  NO_START_SINCE("No process of %s has started since."),
  NOT_REPLACED("Canaries of %s have exited, and no process has taken their place."),
  NOT_OUTLIVED("A process of %s has exited, and none has outlived it yet."),
  KEEP_ENDING("Processes of %s keep ending, with and without the change."),
  ALL_ENDED("All processes of %s have ended, and none has returned."),
  NO_WELL_CANARY("No canary of %s is known to be healthy and to reject nothing."),
  NO_WELL_PROCESS("No process of %s has stayed healthy."),
  NOT_CONFIRMED("No process of %s has confirmed the change."),
  NOT_RESTARTED("No process of %s has used the change, because none has restarted."),
  NEEDS_BUILD("Only a new build of %s can apply some of the changed keys. A restart does not."),
  USED_BRIEFLY("No process of %s has used the change for long enough."),
  NOT_WATCHED("No leader has watched the change for long enough."),
  NOT_RECORDED("No leader has recorded a result."),
  FIRST_COUNTS_DUE("The latest counts of %s are due."),
  COUNTS_STOPPED("Processes of %s have stopped sending their request counts."),
  TOO_FEW_REQUESTS("The counts of %s look worse, but are too few to tell."),
  FEW_AND_FAILING("Most requests to %s fail with the change, but they are too few to be sure."),
  LOST_TRAFFIC(
      "Almost no requests reach %s with the change, while the other processes still get theirs."),
  PARTITIONS_DUE("The consumers of %s have yet to show that they keep their partitions."),
  LOST_TOPICS(
      "Kafka's partitions of %s are held only by processes without the change, and not by %s."),
  NEW_TOPICS("Only processes with the change consume %s."),
  INCONCLUSIVE("That has lasted %s minutes, so the trial is inconclusive."),
  METRIC_PENDING("The metric query for %s has no result yet."),
  METRIC_EMPTY("The metric query for %s returns no data."),
  METRIC_FAILS("The metric query for %s fails: %s."),
  METRIC_WAS_HIGH("The metric query for %s is above its limit, as it was before the change."),
  METRIC_QUERY("Query: %s"),
  DELIVERIES_DROPPED(
      "The storage quota for delivery records is used up, so the canary's clients are unknown."),
  PROCESSES_DROPPED(
      "The storage quota for process records is used up, so some processes are unknown."),

  // Other changes.
  PROCESSES_BUSY("All processes of %s are trying another change."),
  EARLIER_STEP("An earlier change to the same application is about to finish its step."),
  /** An application has not tried the change yet, but has the rest of the step to do so. */
  WILL_NOT_OVERTAKE(
      "It will not overtake the pending change to '%s' until %s has tried it. Start or restart one process of %2$s."),
  CANNOT_OVERTAKE(
      "It cannot overtake the pending change to '%s' until %s has tried it. Start or restart one process of %2$s."),

  // What a person can do.
  RESTART_TO_TRY("Restart one process of %s to try the change."),
  RESTART_TO_RETRY("Restart one process of %s to try the change again."),
  RESTART_AFTER_FAILURE(
      "Restart one process of %s, where an earlier version of the change has failed."),
  RESTART_WITHOUT("Restart %s, where the change stays in use until then."),
  START_WITHOUT("Start or restart one process of %s, to show that it runs without the change."),
  CHECK_CANARIES("The retest lacks evidence. Check that the canaries of %s run and get requests."),
  IGNORE_REQUESTS("If the failure is intended, run 'muster rollout resume --requests ignore %s'."),
  TRY_AGAIN("To try again, run 'muster rollout resume %s'."),
  PROMOTE_UNTRIED("To publish the change without that, run 'muster rollout publish %s'."),

  // Muster's own restarts.
  MUSTER_RESTARTS("The change stays in use in %s until Muster's restart."),
  RESTARTS_SOON("Muster is checking whether to restart a process."),
  RESTARTING("Muster is restarting %s."),
  SETTLING("Muster waits for %s to stay healthy."),
  AWAITS_PERMIT("The change is being tried in other applications first."),
  AWAITS_RETEST("Restarts wait while Muster finds out whether the change is at fault."),
  AWAITS_NEWER("The other processes restart once the rollout of a newer change reaches them."),
  ROLLOUT_PAUSED("Restarts wait while the rollout is paused."),
  FROZEN("Restarts wait until the namespace's freeze ends."),
  AWAITS_REPORTS(
      "Muster awaits the reports of %s, because its leader is new or a node does not respond."),
  NO_SPARE("No other process is healthy and serving. Repair one, or restart %s yourself."),
  ONLY_PROCESS("%s is the only process. Restart it, or deploy it with muster.restart-single=true."),
  NO_RETEST_SPARE("The retest restarts %s once another process has been healthy for a while."),
  TOO_FEW_AVAILABLE("%s processes are available, and the next restart needs %s."),
  NO_PROGRESS("The restarts have made no progress for %s minutes."),
  FAILS_MOST("%s fails most of its requests."),
  SUCCESSOR_ABSENT("No process has started in place of %s."),
  SUCCESSOR_OUTDATED(
      "%s has started on other content, such as its cache, or still needs a restart."),
  SUCCESSOR_LOST("The successor of %s could not start, or has ended."),
  SUCCESSOR_OVERDUE("No healthy process has replaced %s within %s minutes."),
  FAILS_ELSEWHERE("A restart for the same change has failed in %s."),
  RESTORES_SECRET("An automatic rollback has restored a secret, which may have been revoked."),
  LOSES_KEYS("A restart would remove keys that healthy processes use."),
  OLDER_THAN_OPT_IN("The change is older than the application's opt-in to restarts."),
  RESTARTS_PAUSED("Restarts are paused."),
  PAUSED_AFTER("Restarts are paused after a %s."),
  END_PAUSE("To continue, run 'muster restarts continue'."),
  CONTINUE_RESTARTS("To continue anyway, run 'muster restarts continue %s'."),
  SLOW_DURING_RESTARTS("%s is slow while other applications restart."),

  // What a pass rests on.
  NOBODY_USED("No process was seen to use the change."),
  USED_BY("%s of %s used the change, for up to %s s."),
  RESTS_ON("The verdict rests on %s and %s."),
  RESTS_ONLY_ON("The verdict rests only on %s."),
  RESTS_ON_SILENCE("The verdict rests only on the absence of rejections and exits."),
  /** The total of all applications, which a single team may not see. */
  REQUEST_TOTAL("It covers %s requests."),
  LOGGERS_SKIPPED("Errors from `%s` were not compared, because the change turns them on or off."),
  TOO_FEW_FAILURES("Some failures were too few or too brief to judge."),
  NO_WORK("No work was seen in %s: it counted no request and no outgoing call."),
  ALL_OVERRIDE("Every process of %s overrides a changed key, so that value was not tried."),
  TOPICS_NOT_JUDGED(
      "In %s, no process with the change held a partition of %s, so that could not be judged."),
  ENDED_BY("Ended by %s.");

  private static final String COMMAND_START = "'muster ";

  private final String format;

  ReasonKind(String format) {
    this.format = format;
  }

  /** Returns a reason that consists of this statement. */
  public Reason of(Object... values) {
    return new Reason(
        List.of(
            new Reason.Statement(
                this, Stream.of(values).map(value -> Reason.shorten(value.toString())).toList())));
  }

  /** Returns a statement that suggests a command, for an item or an application if it takes one. */
  public Reason command(String namespace, String... operands) {
    return of(
        Stream.concat(Stream.of(operands).map(SuggestedCommand::operand), Stream.of(namespace))
            .toArray());
  }

  /**
   * Returns whether events and logs omit it: it may need a permission, and they have little room.
   */
  boolean isDetail() {
    return switch (this) {
      case CHECK_OUTPUT, START_REPORT, NEW_FAILURES, SEE_LOG, CHANGED_KEYS, CHANGED_ITEM -> true;
      default -> false;
    };
  }

  String word(List<String> values) {
    // A command's namespace follows its operand, if the statement has one.
    int operands = format.contains("%s") ? 1 : 0;
    String own =
        values.size() > operands && format.contains(COMMAND_START)
            ? format.replace(COMMAND_START, COMMAND_START + "-n " + values.get(operands) + " ")
            : format;
    return own.formatted(values.toArray());
  }
}
