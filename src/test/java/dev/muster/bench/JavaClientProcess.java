package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the Java client's requests, with its turns, timeouts and backoff. {@link FleetRequests}
 * compares them with a real client's.
 */
final class JavaClientProcess extends SimulatedProcess {
  private static final String JSON = "Content-Type: application/json\r\n";
  private static final String MINIMAL = "Accept-Encoding: gzip\r\nPrefer: return=minimal\r\n";
  private static final String WAIT = "Prefer: wait=30\r\n";
  private static final long PATIENCE_MILLIS = 1_000;
  private static final long GATHER_MILLIS = 200;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final Pattern RESULT =
      Pattern.compile("\\{\"status\":(200|304)(?:,\"revision\":\\d+)?,\"etag\":(\\d+)");
  private static final Pattern LAYER =
      Pattern.compile("\\{\"item\":\"([^\"]+)\",\"revision\":(\\d+)");

  private final String configPath =
      "namespaces/default/effective/" + application + "?resolve=false";
  private final String servicePath =
      "namespaces/default/services/" + watchedService + "/instances?health=passing&limit=1000";
  private final String instance =
      "PUT " + FleetServer.NAMESPACE + "/services/" + application + "/instances/" + name;
  private final String named = "Muster-Client: " + name + "\r\n";
  private final long createdMillis = nowMillis();
  private final Map<String, String> layers = new HashMap<>();
  private final Map<String, String> unreported = new LinkedHashMap<>();
  private final Deque<Runnable> turns = new ArrayDeque<>();
  private @Nullable FleetConnection poll;
  private String cluster = "";
  private long revision;
  private long configEtag;
  private long serviceEtag;
  private long reportFromMillis;
  private int reportsInFlight;
  private int inFlight;

  /** A watch that got news joins the next poll last. */
  private boolean isConfigLast;

  JavaClientProcess(Fleet fleet, int number, String token) {
    super(fleet, number, token, 5_000);
  }

  @Override
  void register(Runnable then) {
    String body =
        "{\"address\":\""
            + address
            + "\",\"port\":8080,\"weight\":1,\"ttlSeconds\":15,\"tags\":[],\"metadata\":{}}";
    call(
        instance,
        JSON + named,
        body,
        0,
        response -> {
          onRenewed();
          then.run();
        });
  }

  @Override
  void renew(Consumer<Response> then) {
    call(instance + "/lease", fleet.sendsCounts ? named + counts() : "", "", 0, then);
  }

  /** Returns the longest kind of header: that of a process that has applied four changes. */
  private String counts() {
    var header = new StringJoiner(" ", "Muster-Requests: default 9f3c01ab77e2d410 ", "\r\n");
    long uptimeMillis = 5 * HOUR_MILLIS + nowMillis() - createdMillis;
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

  /** The configuration waits alone until the service joins it, which costs a connection. */
  @Override
  void load(Runnable then) {
    call(
        "GET /api/v1/" + configPath,
        reading() + MINIMAL,
        "",
        0,
        config -> {
          configEtag = config.number("ETag");
          boolean[] isOpen = {true};
          FleetConnection alone =
              exchange(
                  "GET /api/v1/" + configPath,
                  reading()
                      + WAIT
                      + MINIMAL
                      + "If-None-Match: "
                      + config.headers().get("ETag")
                      + "\r\n",
                  "",
                  36_000,
                  response -> isOpen[0] = false,
                  () -> {});
          onConfiguration(config.text());
          String known =
              serviceEtag == 0
                  ? ""
                  : "Prefer: wait=0\r\nIf-None-Match: \"" + serviceEtag + "\"\r\n";
          call(
              "GET /api/v1/" + servicePath,
              reading() + known,
              "",
              0,
              service -> {
                onService(service.number("ETag"));
                fleet.after(
                    GATHER_MILLIS,
                    () -> {
                      if (isOpen[0]) {
                        alone.abort();
                      }
                      poll();
                    });
                then.run();
              });
        });
  }

  private void poll() {
    String config = watch(configPath, configEtag);
    String service = watch(servicePath, serviceEtag);
    String watches = isConfigLast ? service + "," + config : config + "," + service;
    String body = "{\"content\":true,\"items\":[],\"watches\":[" + watches + "]}";
    poll =
        exchange(
            "POST /api/v1/poll",
            JSON + reading() + WAIT + MINIMAL,
            body,
            36_000,
            response -> onResults(response.text()),
            () -> retry(0, 10_000, () -> load(() -> {})));
  }

  private static String watch(String path, long etag) {
    return "{\"path\":\"" + path + "\",\"etag\":" + etag + "}";
  }

  private void onResults(String text) {
    Matcher first = result(text, 0);
    Matcher second = result(text, first.end());
    Matcher config = isConfigLast ? second : first;
    configEtag = Long.parseLong(config.group(2));
    onService(Long.parseLong((isConfigLast ? first : second).group(2)));
    isConfigLast |= config.group(1).equals("200");
    poll();
    if (config.group(1).equals("200")) {
      onConfiguration(text);
    }
  }

  /** All processes register before any watches, so only an expired lease changes a service. */
  private void onService(long etag) {
    fleet.hasLeaseExpired |= serviceEtag != 0 && serviceEtag != etag;
    serviceEtag = etag;
  }

  private static Matcher result(String text, int from) {
    Matcher result = RESULT.matcher(text).region(text.indexOf("{\"status\":", from), text.length());
    if (!result.lookingAt()) {
      throw new IllegalStateException("The server refused a watch: " + text);
    }
    return result;
  }

  private void onConfiguration(String text) {
    onContent(text);
    int start = text.indexOf("\"layers\":");
    Matcher layer = LAYER.matcher(text).region(start, text.indexOf(']', start));
    while (layer.find()) {
      if (!layer.group(2).equals(layers.put(layer.group(1), layer.group(2)))) {
        unreported.put(layer.group(1), layer.group(2));
      }
    }
    fleet.after(reportFromMillis - nowMillis(), this::report);
  }

  private void report() {
    unreported.forEach(
        (item, applied) -> {
          reportsInFlight++;
          call(
              "PUT " + FleetServer.NAMESPACE + "/reports/" + item + "?revision=" + applied,
              named,
              "",
              0,
              stored -> reportsInFlight--);
        });
    unreported.clear();
  }

  private String reading() {
    return named + "Muster-Min-Revision: " + revision + "\r\n";
  }

  /** Sends a short request at its turn, and repeats it until it succeeds. */
  private void call(
      String target, String headers, String body, int failures, Consumer<Response> then) {
    boolean isLease = target.startsWith(instance);
    Runnable again = () -> call(target, headers, body, failures + 1, then);
    Runnable turn =
        () -> {
          inFlight++;
          exchange(
              target,
              headers,
              body,
              isLease ? 5_000 : 6_000,
              response -> {
                endTurn();
                then.accept(response);
              },
              () -> {
                endTurn();
                retry(failures, isLease ? 5_000 : 10_000, again);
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

  private FleetConnection exchange(
      String target,
      String headers,
      String body,
      long timeoutMillis,
      Consumer<Response> then,
      Runnable onFailure) {
    String common = "User-Agent: muster-java/0.5.0\r\nAuthorization: Bearer " + token + "\r\n";
    return send(
        target,
        common + cluster + headers,
        body,
        timeoutMillis,
        response -> {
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
        onFailure);
  }

  @Override
  boolean isSettled() {
    return poll != null && poll.isWaiting() && unreported.isEmpty() && reportsInFlight == 0;
  }
}
