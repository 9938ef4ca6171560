package dev.muster.bench;

import dev.muster.bench.HttpLoop.Response;
import dev.muster.bench.SimulatedClient.Category;
import dev.muster.service.Call;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An application that is registered, and watches its effective configuration and three services. It
 * follows the Java client's {@code InstanceRegistration}, {@code Polls} and {@code ConfigReports}
 * with their defaults.
 */
final class SimulatedApplication {
  static final int INSTANCES_PER_SERVICE = 20;
  static final int WATCHED_SERVICES = 3;
  static final int WATCHES = WATCHED_SERVICES + 1;
  static final String SHARED_ITEM = "application.properties";

  /** Counts the signs of an expired lease. Nothing else removes an instance or changes a list. */
  static final String EXPIRIES = "signs of expiry";

  private static final int TTL_SECONDS = 15;
  private static final long RENEWAL_MILLIS = TTL_SECONDS * 1_000 / 3;
  private static final double RENEWAL_JITTER = 0.1;
  private static final long BACKOFF_MILLIS_MAX = 10_000;
  private static final long IDLE_POLL_MILLIS_MIN = 1_000;
  private static final String JSON = "Content-Type: application/json\r\n";
  private static final long OPERATION_TIMEOUT_MILLIS = 10_000;
  private static final long REPORT_AGAIN_MILLIS = 10_000;
  private static final long NO_TIMEOUT = Integer.MAX_VALUE;
  private static final String PAUSE = "Muster-Pause-Millis";
  private static final String RESULT_START = "{\"status\":";
  private static final Pattern RESULT =
      Pattern.compile("\\{\"status\":(\\d+),\"revision\":\\d+,\"etag\":(\\d+)");
  private static final Pattern LAYER =
      Pattern.compile("\\{\"item\":\"([^\"]+)\",\"revision\":(\\d+)");

  /** The applications that join the fleet together. They watch only each other's services. */
  record Cohort(int first, int size) {
    int services() {
      return size / INSTANCES_PER_SERVICE;
    }

    String service(int number) {
      return "service-" + (first + number % services());
    }
  }

  private final HttpLoop loop;
  private final SimulatedClient client;
  private final int number;
  private final Cohort cohort;
  private final Map<String, Long> events;
  private final List<String> paths = new ArrayList<>();
  private final String[] etags = new String[WATCHES];
  private final Map<String, Long> layers = new HashMap<>();
  private SimulatedClient.Call poll;
  private boolean isRegistered;
  private long renewedMillis;
  private long longestGapMillis;
  private long configuredEpochMillis;
  private int unsentReports;

  SimulatedApplication(
      HttpLoop loop,
      List<InetSocketAddress> nodes,
      int number,
      Cohort cohort,
      Map<String, Long> events) {
    this.loop = loop;
    this.client = new SimulatedClient(loop, nodes, number, events);
    this.number = number;
    this.cohort = cohort;
    this.events = events;
  }

  /** Returns the name of this application's service, or of one that follows it. */
  private String service(int offset) {
    return cohort.service(number + offset);
  }

  void register() {
    heartbeat(0);
  }

  void watch() {
    String namespace = Instances.NAMESPACE.substring("/api/v1/".length());
    paths.add(namespace + "/effective/" + service(0) + "?resolve=false");
    for (int i = 1; i <= WATCHED_SERVICES; i++) {
      paths.add(namespace + "/services/" + service(i) + "/instances?limit=1000");
    }
    poll(Category.READ, 0);
  }

  FleetGenerator.Status status() {
    long sinceRenewal = isRegistered ? HttpLoop.nowMillis() - renewedMillis : 0;
    return new FleetGenerator.Status(
        isRegistered ? 1 : 0,
        poll != null && poll.isWaitingPoll() ? WATCHES : 0,
        unsentReports,
        layers.getOrDefault(SHARED_ITEM, 0L),
        configuredEpochMillis,
        Math.max(longestGapMillis, sinceRenewal),
        Map.of());
  }

  /** Returns whether a renewal has been waiting for its response for half a second or more. */
  boolean isRenewalLate() {
    return isRegistered && HttpLoop.nowMillis() - renewedMillis > RENEWAL_MILLIS + 500;
  }

  void resetLongestGap() {
    longestGapMillis = 0;
  }

  private void heartbeat(int failures) {
    String path = Instances.NAMESPACE + "/services/" + service(0) + "/instances/" + client.name;

    SimulatedClient.Call call =
        isRegistered
            ? client.new Call(Category.LEASE, "PUT " + path + "/lease", "", "")
            : client
            .new Call(Category.LEASE, "PUT " + path, JSON, Instances.body(number, TTL_SECONDS));
    call.send(
        RENEWAL_MILLIS,
        this::onHeartbeat,
        () -> {
          long pause = Math.min(client.pauseMillis(Category.LEASE), RENEWAL_MILLIS / 2);
          loop.after(
              pause + client.backoffMillis(failures, RENEWAL_MILLIS),
              () -> heartbeat(failures + 1));
        });
  }

  private void onHeartbeat(Response response) {
    if (isRegistered && response.status() == 404) {
      events.merge(EXPIRIES, 1L, Long::sum);
      isRegistered = false;
      heartbeat(0);
      return;
    }
    requireSuccess(response);
    long now = HttpLoop.nowMillis();
    longestGapMillis = Math.max(longestGapMillis, isRegistered ? now - renewedMillis : 0);
    renewedMillis = now;
    isRegistered = true;
    double jitter = 1 - RENEWAL_JITTER * client.random.nextDouble();
    loop.after((long) (RENEWAL_MILLIS * jitter), () -> heartbeat(0));
  }

  private static void requireSuccess(Response response) {
    if (response.status() / 100 != 2 && response.status() != 304) {
      throw new IllegalStateException("The server refused a request:\n" + response.text());
    }
  }

  /** Waits for a change. At the start and after a failure, it first reads without waiting. */
  private void poll(Category category, int failures) {
    String body =
        IntStream.range(0, WATCHES)
            .mapToObj(
                i ->
                    "{\"path\":\""
                        + paths.get(i)
                        + (etags[i] == null ? "\"}" : "\",\"etag\":" + etags[i] + "}"))
            .collect(Collectors.joining(",", "{\"content\":true,\"items\":[],\"watches\":[", "]}"));
    long sentMillis = HttpLoop.nowMillis();
    poll = client.new Call(category, "POST /api/v1/poll", JSON, body);
    poll.send(
        NO_TIMEOUT,
        response -> {
          boolean isNews = onResults(response) || category == Category.READ;
          if (isNews || HttpLoop.nowMillis() - sentMillis >= IDLE_POLL_MILLIS_MIN) {
            loop.after(response.number(PAUSE), () -> poll(Category.POLL, 0));
          } else {
            pause(IDLE_POLL_MILLIS_MIN, Category.POLL, failures);
          }
        },
        () -> {
          etags[0] = null; // The client reads its configuration unconditionally after a failure.
          pause(client.pauseMillis(category), Category.READ, failures);
        });
  }

  private void pause(long atLeastMillis, Category next, int failures) {
    loop.after(
        atLeastMillis + client.backoffMillis(failures, BACKOFF_MILLIS_MAX),
        () -> poll(next, failures + 1));
  }

  /** Returns whether any watch has a new ETag. */
  private boolean onResults(Response response) {
    requireSuccess(response);
    String text = response.text();
    Matcher result = RESULT.matcher(text);
    boolean isNews = false;
    for (int i = 0, end = 0; i < WATCHES; i++, end = result.end()) {
      if (!result.region(text.indexOf(RESULT_START, end), text.length()).lookingAt()) {
        throw new IllegalStateException("The server refused a watch:\n" + text);
      }
      boolean hasBody = result.group(1).equals("200");
      if (hasBody && i == 0) {
        onConfiguration(text, response.number(PAUSE));
      } else if (hasBody && etags[i] != null) {
        events.merge(EXPIRIES, 1L, Long::sum);
      }
      isNews |= !result.group(2).equals(etags[i]);
      etags[i] = result.group(2);
    }
    return isNews;
  }

  /** Reports each layer that has a new revision. */
  private void onConfiguration(String text, long pauseMillis) {
    int start = text.indexOf("\"layers\":");
    Matcher layer = LAYER.matcher(text).region(start, text.indexOf(']', start));
    while (layer.find()) {
      Long revision = Long.valueOf(layer.group(2));
      if (!revision.equals(layers.put(layer.group(1), revision))) {
        configuredEpochMillis = System.currentTimeMillis();
        unsentReports++;
        String target = layer.group(1) + "?revision=" + revision;
        loop.after(pauseMillis, () -> report(target, HttpLoop.nowMillis(), 0));
      }
    }
  }

  private void report(String target, long startMillis, int failures) {
    long endMillis = startMillis + OPERATION_TIMEOUT_MILLIS;
    String headers = "Muster-Client: " + client.name + "\r\n";
    client
        .new Call(Category.WRITE, "PUT " + Instances.NAMESPACE + "/reports/" + target, headers, "")
        .send(
            endMillis - HttpLoop.nowMillis(),
            response -> {
              requireSuccess(response);
              unsentReports--;
            },
            () -> {
              long pause =
                  client.pauseMillis(Category.WRITE)
                      + client.backoffMillis(failures, BACKOFF_MILLIS_MAX);
              if (HttpLoop.nowMillis() + pause < endMillis) {
                loop.after(pause, () -> report(target, startMillis, failures + 1));
              } else {
                loop.after(REPORT_AGAIN_MILLIS, () -> report(target, HttpLoop.nowMillis(), 0));
              }
            });
  }
}
