package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Sends the Java client's requests, with its turns, timeouts and backoff. {@link FleetRequests}
 * compares them with a real client's.
 */
final class JavaClientProcess extends LeaseHolder {
  static final String JSON = "Content-Type: application/json\r\n";
  static final String MINIMAL = "Accept-Encoding: gzip\r\nPrefer: return=minimal\r\n";
  private static final Call LEASE = Call.lease("PUT", "", null);
  private static final Call RENEWAL = Call.renewal("", null);
  private static final Call WRITE = Call.write("PUT", "", null, true);
  private static final Call READ = Call.get("");
  private static final Call POLL = Call.batchPoll(new byte[0], 30);
  private static final long LEASE_MILLIS = 15_000;
  private static final long PATIENCE_MILLIS = 1_000;
  private static final long GATHER_MILLIS = 200;
  private static final long READS_MILLIS_MAX = 5_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long CONSENT_MILLIS = 5_000;
  private static final long QUIET_MILLIS = 60_000;
  private static final String CONSENT =
      """
      {"run":"1","single":false,"ready":true,"holdsLocks":false,"startedWithCanary":false,"losesKeys":false,"exiting":false}\
      """;
  private static final Pattern RESULT =
      Pattern.compile("\\{\"status\":(200|304)(?:,\"revision\":\\d+)?,\"etag\":(\\d+)");
  private static final Pattern LAYER =
      Pattern.compile("\\{\"item\":\"([^\"]+)\",\"revision\":(\\d+)");

  private final String configPath;
  private final boolean isStarter;
  private final String servicePath =
      "namespaces/default/services/" + watchedService + "/instances?health=passing&limit=1000";
  private final String instance =
      "PUT " + FleetServer.NAMESPACE + "/services/" + application + "/instances/" + name;
  private final String named = "Muster-Client: " + name + "\r\n";
  private final long createdMillis = nowMillis();
  private final Map<String, String> layers = new HashMap<>();
  private final Map<String, String> unreported = new LinkedHashMap<>();
  private final Deque<Runnable> turns = new ArrayDeque<>();
  private final JavaClientTransport transport = new JavaClientTransport(this);
  private boolean isPolling;
  private String cluster = "";
  private String session = "";
  private long revision;
  private long configEtag;
  private long serviceEtag;
  private long configuredMillis;
  private long reportFromMillis;
  private int reportsInFlight;
  private int inFlight;

  /** A watch that got news joins the next poll last. */
  private boolean isConfigLast;

  /** Creates a process. One with the starter reads by Spring's rules, and consents to restarts. */
  JavaClientProcess(Fleet fleet, int number, String token, boolean isStarter) {
    super(fleet, number, token, fleet.tls == null ? 1_000 : 60_000);
    this.isStarter = isStarter;
    this.configPath =
        "namespaces/default/effective/"
            + application
            + (isStarter ? "?as=spring" : "?resolve=false");
  }

  @Override
  CompletableFuture<Response> deregister(FleetConnection connection) {
    return connection.send(
        instance.replaceFirst("PUT", "DELETE"),
        "Authorization: Bearer " + token + "\r\n",
        "",
        30_000);
  }

  private void consent() {
    if (isStarter && !isStopped) {
      String target = "PUT " + FleetServer.NAMESPACE + "/restarts/" + application + "/consent";
      long sentMillis = nowMillis();
      call(
          WRITE,
          target,
          JSON + named,
          CONSENT,
          response ->
              awaitConsent(
                  response.text().contains("\"quiet\":true")
                      ? sentMillis + QUIET_MILLIS
                      : sentMillis));
    }
  }

  /** Skips the consents that are due before a time, unless the configuration has changed lately. */
  private void awaitConsent(long quietUntilMillis) {
    fleet.after(
        CONSENT_MILLIS,
        () -> {
          if (nowMillis() < quietUntilMillis && nowMillis() - configuredMillis >= QUIET_MILLIS) {
            awaitConsent(quietUntilMillis);
          } else {
            consent();
          }
        });
  }

  @Override
  void register(Runnable then) {
    String body =
        "{\"address\":\""
            + address
            + "\",\"port\":8080,\"weight\":1,\"ttlSeconds\":15,\"tags\":[],\"metadata\":{}}";
    call(
        LEASE,
        instance,
        JSON + named + sessionHeader("new"),
        body,
        response -> {
          session =
              sessionHeader(response.text().replaceFirst("(?s).*\"session\":\"(\\w+).*", "$1"));
          onRenewed();
          then.run();
        });
  }

  private String sessionHeader(String id) {
    return "Muster-Lease-Session: " + id + "\r\n";
  }

  @Override
  void renew(Consumer<Response> then) {
    long ageMillis = nowMillis() - createdMillis;
    String counts =
        fleet.sendsCounts
            ? "Muster-Requests: "
                + counts(ageMillis)
                + "\r\nMuster-Sources: "
                + sources(ageMillis)
                + "\r\n"
            : "";
    if (unreported.size() != 1 || reportFromMillis <= nowMillis()) {
      call(
          RENEWAL,
          instance + "/lease",
          session + (counts.isEmpty() ? "" : named + counts),
          "",
          then);
      return;
    }
    String item = unreported.keySet().iterator().next();
    String applied = unreported.remove(item);
    reportsInFlight++;
    call(
        RENEWAL,
        instance + "/lease",
        session + named + counts + "Muster-Applied: default " + item + " " + applied + "\r\n",
        "",
        response -> {
          reportsInFlight--;
          if (!response.headers().contains("Muster-Applied-Recorded")) {
            unreported.putIfAbsent(item, applied);
            fleet.after(reportFromMillis - nowMillis(), this::report);
          }
          then.accept(response);
        });
  }

  /** Returns the longest kind of header: that of a process that has applied four changes. */
  static String counts(long ageMillis) {
    var header = new StringJoiner(" ", "default 9f3c01ab77e2d410 ", "");
    long uptimeMillis = 5 * HOUR_MILLIS + ageMillis;
    for (int i = 1; i <= 5; i++) {
      long millis = i < 5 ? i * HOUR_MILLIS : uptimeMillis;
      long all = millis / 50;
      header.add(
          LongStream.of(millis, all, all / 200, all / 50, all / 3, all / 20, all / 100, 9, 2, 0)
              .mapToObj(Long::toString)
              .collect(Collectors.joining(",")));
    }
    return header.toString();
  }

  /** Returns the sources for those counts: a noisy logger, a quiet one and two busy clients. */
  static String sources(long ageMillis) {
    var errors = new StringJoiner(",");
    var calls = new StringJoiner(",");
    for (int i = 1; i <= 5; i++) {
      long millis = i * HOUR_MILLIS + (i < 5 ? 0 : ageMillis);
      errors.add(Long.toString(millis / 10_000));
      calls.add(millis / 10_000 + "/" + millis / 50);
    }
    return "log:*=0,0,0,0,0 log:com.acme.shop.PaymentAdvice=%1$s log:com.zaxxer.hikari.pool.HikariPool=3,3,3,3,3 call:stock=%2$s call:prices=%2$s"
        .formatted(errors, calls);
  }

  /** If the service takes long to read, the configuration waits alone, which costs a connection. */
  @Override
  void load(Runnable then) {
    String target = "GET /api/v1/" + configPath;
    call(
        READ,
        target,
        MINIMAL,
        "",
        config -> {
          configEtag = config.number("ETag");
          CompletableFuture<Void> joined = new CompletableFuture<>();

          joined.thenRunAsync(this::poll, fleet.loop);
          fleet.after(
              fleet.tls == null ? 0 : GATHER_MILLIS + READS_MILLIS_MAX,
              () -> {
                if (serviceEtag != 0) {
                  return;
                }
                var alone =
                    tryEachServer(
                        READ.waiting(30),
                        target,
                        MINIMAL + "If-None-Match: " + config.headers().get("ETag") + "\r\n",
                        "");
                joined.thenRun(() -> alone.cancel(true));
              });
          onConfiguration(config.text());
          call(
              READ,
              "GET /api/v1/" + servicePath,
              "",
              "",
              service -> {
                onService(service.number("ETag"));
                fleet.after(GATHER_MILLIS, () -> joined.complete(null));
                consent();
                then.run();
              });
        });
  }

  private String pollBody() {
    String config = watch(configPath, configEtag);
    String service = watch(servicePath, serviceEtag);
    String watches = isConfigLast ? service + "," + config : config + "," + service;
    return "{\"content\":true,\"items\":[],\"watches\":[" + watches + "]}";
  }

  /** After a failed poll, one that does not wait shows that the watches are current again. */
  private void resume() {
    call(
        POLL.immediate(),
        "POST /api/v1/poll",
        JSON + MINIMAL,
        pollBody(),
        response -> onResults(response.text(), () -> fleet.after(GATHER_MILLIS, this::poll)));
  }

  private void poll() {
    isPolling = true;
    exchange(
        POLL,
        "POST /api/v1/poll",
        JSON + MINIMAL,
        pollBody(),
        response -> onResults(response.text(), this::poll),
        minMillis -> {
          isPolling = false;
          retry(POLL, newBackoff().nextMillis(minMillis), this::resume);
        });
  }

  private static String watch(String path, long etag) {
    return "{\"path\":\"" + path + "\",\"etag\":" + etag + "}";
  }

  private void onResults(String text, Runnable nextPoll) {
    Matcher first = result(text, 0);
    Matcher second = result(text, first.end());
    Matcher config = isConfigLast ? second : first;
    configEtag = Long.parseLong(config.group(2));
    onService(Long.parseLong((isConfigLast ? first : second).group(2)));
    isConfigLast |= config.group(1).equals("200");
    nextPoll.run();
    if (config.group(1).equals("200")) {
      onConfiguration(text);
    }
  }

  private void onService(long etag) {
    if (serviceEtag != 0 && serviceEtag != etag) {
      fleet.onInstancesChanged();
    }
    serviceEtag = etag;
  }

  private static Matcher result(String text, int from) {
    Matcher result = RESULT.matcher(text).region(text.indexOf("{\"status\":", from), text.length());
    if (!result.lookingAt()) {
      throw new IllegalStateException("The server refused a watch: " + text);
    }
    return result;
  }

  /** Returns a matcher that finds the item and the revision of each layer. */
  private static Matcher layers(String configuration) {
    int start = configuration.indexOf("\"layers\":");
    return LAYER.matcher(configuration).region(start, configuration.indexOf(']', start));
  }

  private void onConfiguration(String text) {
    onContent(text);
    configuredMillis = nowMillis();
    Map<String, String> before = Map.copyOf(layers);
    Matcher layer = layers(text);
    while (layer.find()) {
      if (!layer.group(2).equals(layers.put(layer.group(1), layer.group(2)))) {
        unreported.put(layer.group(1), layer.group(2));
      }
    }
    if (layers.equals(before)) {
      fleet.repeats.add(application);
    }
    fleet.after(reportFromMillis - nowMillis(), this::report);
  }

  /** The first report leaves at once, and the others gather while it is under way. */
  private void report() {
    List<String> items = List.copyOf(unreported.keySet());
    if (!items.isEmpty()) {
      report(items.subList(0, 1));
    }
    if (items.size() > 1) {
      report(items.subList(1, items.size()));
    }
    unreported.clear();
  }

  private void report(List<String> items) {
    String path = FleetServer.NAMESPACE + "/reports";
    Consumer<Response> then = stored -> reportsInFlight--;
    reportsInFlight++;
    if (items.size() == 1) {
      String item = items.get(0);
      call(
          WRITE, "PUT " + path + "/" + item + "?revision=" + unreported.get(item), named, "", then);
    } else {
      String body =
          items.stream()
              .map(item -> "{\"name\":\"" + item + "\",\"revision\":" + unreported.get(item) + "}")
              .collect(Collectors.joining(",", "{\"reports\":[", "]}"));
      call(WRITE, "POST " + path, JSON + named, body, then);
    }
  }

  private String reading() {
    return named + "Muster-Min-Revision: " + revision + "\r\n";
  }

  /** Sends a short request at its turn, and repeats it until it succeeds. */
  private void call(
      Call kind, String target, String headers, String body, Consumer<Response> then) {
    call(kind, target, headers, body, newBackoff(), then);
  }

  private void call(
      Call kind,
      String target,
      String headers,
      String body,
      Backoff backoff,
      Consumer<Response> then) {
    Runnable again = () -> call(kind, target, headers, body, backoff, then);
    Runnable turn =
        () -> {
          inFlight++;
          exchange(
              kind,
              target,
              headers,
              body,
              response -> {
                endTurn();
                then.accept(response);
              },
              minMillis -> {
                endTurn();
                retry(kind, backoff.nextMillis(minMillis), again);
              });
        };
    if (inFlight == 0) {
      turn.run();
      return;
    }
    turns.add(turn);
    fleet.after(
        PATIENCE_MILLIS,
        () -> {
          if (turns.remove(turn)) {
            turn.run();
          }
        });
  }

  private void endTurn() {
    if (--inFlight == 0 && !turns.isEmpty()) {
      turns.remove().run();
    }
  }

  private Backoff newBackoff() {
    return new Backoff(random, Backoff.MAX_MILLIS);
  }

  private void retry(Call kind, long delayMillis, Runnable again) {
    if (!fleet.serverUp.isDone()) {
      retry(0, 0, again);
    } else if (kind.category().isUrgent()) {
      long leftMillis = renewedMillis + LEASE_MILLIS - nowMillis();
      transport.connections.retryHeartbeat(delayMillis, LEASE_MILLIS, leftMillis, again);
    } else {
      transport.connections.retry(delayMillis, again);
    }
  }

  private CompletableFuture<Response> tryEachServer(
      Call kind, String target, String headers, String body) {
    return transport.tryEachServer(
        kind,
        target,
        () ->
            "Authorization: Bearer "
                + token
                + "\r\n"
                + cluster
                + (kind.isRead() ? reading() : "")
                + headers,
        body,
        kind.category().isUrgent() ? LEASE_MILLIS / 3 : Long.MAX_VALUE);
  }

  /** Tries each server once. A failure comes with the least delay before a retry. */
  private void exchange(
      Call kind,
      String target,
      String headers,
      String body,
      Consumer<Response> then,
      LongConsumer onFailure) {
    handle(
        target,
        tryEachServer(kind, target, headers, body),
        response -> {
          if (kind.isRead() && response.isCutOff()) {
            fleet.count("cut off");
            onFailure.accept(1_000);
            return;
          }
          if (response.headers().contains("Muster-Requests-Ignored")) {
            throw new IllegalStateException(target + " got " + response);
          }
          cluster = "Muster-Cluster: " + response.headers().get("Muster-Cluster") + "\r\n";
          revision = Math.max(revision, response.number("Muster-Revision"));
          if (reportFromMillis <= nowMillis()) {
            reportFromMillis = nowMillis() + response.number("Muster-Report-Delay-Millis");
          }
          then.accept(response);
        },
        () -> onFailure.accept(transport.connections.selector().pauseMillis(kind.category())));
  }

  @Override
  boolean isSettled() {
    return isPolling && transport.isPollWaiting() && unreported.isEmpty() && reportsInFlight == 0;
  }
}
