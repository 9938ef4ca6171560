package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the servers whether this client applied a revision of an item. A failure report halts
 * a rollout. Unacknowledged reports are retried. Thread-safe.
 */
final class ConfigReports {
  private static final Logger LOG = new Log(ConfigReports.class);

  /**
   * The codes of rejections that can end while the report is still true: a rate limit, an
   * unfinished upgrade, and a missing credential or grant.
   */
  private static final Set<String> TEMPORARY =
      Set.of(
          "too-many-requests",
          "inapplicable-change",
          "token-needed",
          MusterException.INVALID_TOKEN,
          "not-allowed");

  /** Reports per request. Even with the longest names and reasons, they fit in the body limit. */
  private static final int BATCH_MAX = 250;

  private record Report(String item, String cluster, long revision, Verdict verdict) {
    String toJson() {
      return "{\"name\":" + Json.quote(item) + ",\"revision\":" + revision + verdict.toJson() + "}";
    }
  }

  /** A report and the listener it came from. Only that listener can improve the result. */
  private record ListenerReport(Report report, WeakReference<Object> reporter) {}

  private final Muster.ClientContext context;

  /** The latest report for each item. This and the fields below are guarded by {@code this}. */
  private final Map<String, ListenerReport> latest = new HashMap<>();

  private final Map<String, Report> unsent = new LinkedHashMap<>();

  /** The last report sent for each item, acknowledged or not. */
  private final Map<String, Report> sent = new HashMap<>();

  private final Set<String> sending = new HashSet<>();

  /** The code with which each item's last report was rejected, so that it is logged only once. */
  private final Map<String, String> rejections = new HashMap<>();

  private boolean awaitsTurn;
  private CompletableFuture<@Nullable Void> idle = CompletableFuture.completedFuture(null);

  ConfigReports(Muster.ClientContext context) {
    this.context = context;
  }

  /** Runs the listener and reports the outcome, unless the content came from the cache. */
  void deliver(ConfigListener listener, Config config) {
    Verdict verdict = Verdict.APPLIED;
    try {
      listener.changed(config);
    } catch (RuntimeException | Error e) {
      verdict = Verdict.failed(String.valueOf(e));
      throw e;
    } finally {
      record(listener, config.cluster(), config.item(), config.revision(), verdict);
      reportIfConfirmed(config);
    }
  }

  /** Reports the recorded outcome once a server has confirmed the content. */
  void reportIfConfirmed(Config config) {
    if (!config.isStale()) {
      submit(config.item(), config.revision());
    }
  }

  /** Reports that a revision was applied, needs a restart, or failed. Repeats are not sent. */
  void report(Object reporter, String cluster, String item, long revision, Verdict verdict) {
    record(reporter, cluster, item, revision, verdict);
    submit(item, revision);
  }

  /** Forgets the last report sent for an item, so that an identical one is sent again. */
  synchronized void invalidate(String item) {
    sent.remove(item);
  }

  synchronized void invalidateAll() {
    sent.clear();
  }

  /**
   * Lets other listeners replace the needed restarts that a closed listener reported, as when an
   * application restarts inside the JVM and keeps its client.
   */
  synchronized void forgetRestarts(Object reporter) {
    latest
        .values()
        .removeIf(each -> each.report.verdict.needsRestart() && each.reporter.get() == reporter);
  }

  /**
   * Sends a heartbeat, and with it a report of success that is waiting for the end of a pause. That
   * saves a busy server a request. A report that the response does not confirm is queued again.
   */
  CompletableFuture<ApiResponse> sendWith(
      Call heartbeat, Function<Call, CompletableFuture<ApiResponse>> sender) {
    Report report = takePaused(heartbeat.cluster());
    if (report == null) {
      return sender.apply(heartbeat);
    }
    String applied =
        context.namespace() + " " + ApiPaths.encode(report.item, "/") + " " + report.revision;
    return sender
        .apply(
            heartbeat
                .withHeader("Muster-Client", context.clientName())
                .withHeader("Muster-Applied", applied))
        .whenComplete((response, error) -> {
          if (response != null
              && response.headers().firstValue("Muster-Applied-Recorded").isPresent()) {
            finish(List.of(report), Map.of());
          } else {
            retry(List.of(report));
          }
        });
  }

  /** Takes the only queued report, if it is a plain success. Several need a request anyway. */
  private synchronized @Nullable Report takePaused(@Nullable String cluster) {
    if (unsent.size() != 1
        || awaitsTurn
        || !sending.isEmpty()
        || context.calls().pauseLeftMillis() == 0) {
      return null;
    }
    Report report = unsent.values().iterator().next();
    return report.verdict.equals(Verdict.APPLIED) && report.cluster.equals(cluster)
        ? take().get(0)
        : null;
  }

  /** Sends the queued reports now, because the client is closing, and waits briefly for them. */
  void flush() {
    long timeoutMillis = Math.min(context.closeTimeoutMillis(), Turns.PATIENCE_MILLIS);
    sendQueued()
        .exceptionally(failure -> null)
        .completeOnTimeout(null, timeoutMillis, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Returns a future that completes once all reports are acknowledged or finally rejected. */
  synchronized CompletableFuture<@Nullable Void> whenSent() {
    return idle.copy();
  }

  /** Waits until all reports are acknowledged, at most for the close timeout. */
  void awaitSent() {
    whenSent().completeOnTimeout(null, context.closeTimeoutMillis(), TimeUnit.MILLISECONDS).join();
  }

  private synchronized void record(
      Object reporter, String cluster, String item, long revision, Verdict verdict) {
    ListenerReport before = latest.get(item);
    Report report = new Report(item, cluster, revision, verdict);
    boolean anotherIsWorse =
        before != null
            && before.report.cluster.equals(cluster)
            && before.report.revision == revision
            && before.report.verdict.severity() >= Math.max(1, verdict.severity())
            && before.reporter.get() != reporter;
    if (!anotherIsWorse) {
      latest.put(item, new ListenerReport(report, new WeakReference<>(reporter)));
    }
  }

  private void submit(String item, long revision) {
    synchronized (this) {
      ListenerReport recorded = latest.get(item);
      if (!context.reportsConfig() || recorded == null || recorded.report.revision != revision) {
        return;
      }
      // Always replace a queued report, or the servers would end up with the outdated one.
      if (unsent.containsKey(item) || !recorded.report.equals(sent.get(item))) {
        unsent.put(item, recorded.report);
        if (idle.isDone()) {
          idle = new CompletableFuture<>();
        }
      }
    }
    send();
  }

  /**
   * Sends the queued reports at the client's next turn. Those of one item stay in order. Only a
   * failure ignores a pause that the server has asked for.
   */
  private void send() {
    synchronized (this) {
      if (unsent.isEmpty() && sending.isEmpty()) {
        idle.complete(null);
      }
      if (awaitsTurn || sending.containsAll(unsent.keySet())) {
        return;
      }
      long pauseMillis = context.calls().pauseLeftMillis();
      if (pauseMillis > 0
          && unsent.values().stream().allMatch(report -> report.verdict.failure() == null)) {
        var unused = context.timer().after(pauseMillis, this::send);
        return;
      }
      awaitsTurn = true;
    }
    var unused = context.calls().turns().take(Turns.PATIENCE_MILLIS, this::sendQueued);
  }

  private CompletableFuture<@Nullable Void> sendQueued() {
    Collection<List<Report>> requests =
        take().stream().collect(Collectors.groupingBy(Report::cluster)).values();
    return CompletableFuture.allOf(
        requests.stream().map(this::sendTogether).toArray(CompletableFuture<?>[]::new));
  }

  private synchronized List<Report> take() {
    awaitsTurn = false;
    List<Report> taken =
        unsent.values().stream()
            .filter(report -> !sending.contains(report.item))
            .limit(BATCH_MAX)
            .toList();
    for (Report report : taken) {
      sending.add(report.item);
      unsent.remove(report.item);
      sent.put(report.item, report);
    }
    return taken;
  }

  private CompletableFuture<ApiResponse> sendTogether(List<Report> reports) {
    Call call =
        toCall(reports)
            .inCluster(reports.get(0).cluster)
            .withHeader("Muster-Client", context.clientName());
    return context
        .calls()
        .callWithRetries(call, context.operationTimeoutMillis())
        .whenComplete((response, error) -> onResponse(reports, response, error));
  }

  private Call toCall(List<Report> reports) {
    Report first = reports.get(0);
    if (reports.size() == 1 && !first.verdict.needsBody()) {
      String path =
          ApiPaths.report(
              context.namespace(),
              first.item,
              first.revision,
              first.verdict.failure(),
              first.verdict.needsRestart());
      return Call.write("PUT", path, null, true);
    }
    String json =
        reports.stream()
            .map(Report::toJson)
            .collect(Collectors.joining(",", "{\"reports\":[", "]}"));
    return Call.write(
            "POST", ApiPaths.namespace(context.namespace()) + "/reports", Texts.utf8(json), true)
        .withHeader("Content-Type", "application/json");
  }

  /** Whether the servers have judged the report, or never will. */
  private static boolean isRejection(MusterException failure) {
    return (failure.status() >= 400 && failure.status() < 500 && failure.status() != 429)
        || failure.code().equals(MusterException.CLOSED);
  }

  private void onResponse(
      List<Report> reports, @Nullable ApiResponse response, @Nullable Throwable error) {
    if (response != null && response.status() == 200) {
      finish(reports, rejectedIn(response));
    } else {
      MusterException failure =
          response == null
              ? Futures.toMusterException(error)
              : MusterException.from(response, MusterException.Outcome.NOT_DONE);
      if (isRejection(failure)) {
        finish(reports, reports.stream().collect(Collectors.toMap(Report::item, any -> failure)));
      } else {
        retryLater(reports);
      }
    }
  }

  /** Returns the reasons, by item, for which a server has not recorded some reports of a batch. */
  private static Map<String, MusterException> rejectedIn(ApiResponse response) {
    Map<String, MusterException> rejected = new HashMap<>();
    try {
      JsonBody body = JsonBody.of(response);
      if (body.has("rejected")) {
        for (JsonBody each : body.objects("rejected")) {
          rejected.put(
              each.text("name"), new MusterException(each.text("code"), each.text("detail")));
        }
      }
    } catch (MusterException e) {
      LOG.log(Level.WARNING, "Cannot read the response to a report: " + e.getMessage());
    }
    return rejected;
  }

  /** Ends a request. Logs the rejected reports, and repeats those that may be accepted later. */
  private void finish(List<Report> reports, Map<String, MusterException> rejected) {
    List<Report> repeated = new ArrayList<>();
    synchronized (this) {
      for (Report report : reports) {
        MusterException reason = rejected.get(report.item);
        if (reason == null || reason.code().equals(MusterException.CLOSED)) {
          rejections.remove(report.item);
        } else if (!reason.code().equals(rejections.put(report.item, reason.code()))) {
          LOG.log(
              Level.WARNING,
              "Muster rejected the report on "
                  + report.item
                  + "@"
                  + report.revision
                  + ": "
                  + reason.getMessage());
        }
        if (reason != null && TEMPORARY.contains(reason.code())) {
          repeated.add(report);
        } else {
          sending.remove(report.item);
        }
      }
    }
    if (!repeated.isEmpty()) {
      retryLater(repeated);
    }
    send();
  }

  private void retryLater(List<Report> reports) {
    var unused = context.timer().after(Limits.REPORT_AGAIN_MILLIS, () -> retry(reports));
  }

  private void retry(List<Report> reports) {
    synchronized (this) {
      for (Report report : reports) {
        sending.remove(report.item);
        unsent.putIfAbsent(report.item, report);
      }
    }
    send();
  }
}
