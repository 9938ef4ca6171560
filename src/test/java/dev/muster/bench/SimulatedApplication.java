package dev.muster.bench;

import dev.muster.bench.HttpLoop.Response;
import dev.muster.bench.SimulatedClient.Category;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An application that is registered, and watches its effective configuration and three services. It
 * follows the Java client's {@code InstanceRegistration}, {@code EffectivePoll}, {@code
 * ConfigReports} and {@code SinglePoll} with their defaults.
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
  private static final long OPERATION_TIMEOUT_MILLIS = 10_000;
  private static final long REPORT_AGAIN_MILLIS = 10_000;
  private static final long NO_TIMEOUT = Integer.MAX_VALUE;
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
  private final List<Watch> watches = new ArrayList<>();
  private final Map<String, Long> layers = new HashMap<>();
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
    watches.add(new Watch("/effective/" + service(0) + "?resolve=false", true));
    for (int i = 1; i <= WATCHED_SERVICES; i++) {
      watches.add(new Watch("/services/" + service(i) + "/instances?limit=1000", false));
    }
    watches.forEach(Watch::poll);
  }

  FleetGenerator.Status status() {
    long sinceRenewal = isRegistered ? HttpLoop.nowMillis() - renewedMillis : 0;
    return new FleetGenerator.Status(
        isRegistered ? 1 : 0,
        watches.stream().filter(watch -> watch.call.isWaitingPoll()).count(),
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
    String json = "Content-Type: application/json\r\n";
    SimulatedClient.Call call =
        isRegistered
            ? client.new Call(Category.LEASE, path + "/lease", "", "")
            : client.new Call(Category.LEASE, path, json, Instances.body(number, TTL_SECONDS));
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

  /** Reports each layer that has a new revision. */
  private void onConfiguration(Response response) {
    String text = response.text();
    int start = text.indexOf("\"layers\":");
    Matcher layer = LAYER.matcher(text).region(start, text.indexOf(']', start));
    while (layer.find()) {
      Long revision = Long.valueOf(layer.group(2));
      if (!revision.equals(layers.put(layer.group(1), revision))) {
        configuredEpochMillis = System.currentTimeMillis();
        unsentReports++;
        report(layer.group(1) + "?revision=" + revision, HttpLoop.nowMillis(), 0);
      }
    }
  }

  private void report(String target, long startMillis, int failures) {
    long endMillis = startMillis + OPERATION_TIMEOUT_MILLIS;
    String headers = "Muster-Client: " + client.name + "\r\n";
    client.new Call(Category.WRITE, Instances.NAMESPACE + "/reports/" + target, headers, "")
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

  /** Consecutive long polls of the configuration or of a service. */
  private final class Watch {
    private final String path;
    private final boolean isConfiguration;
    private SimulatedClient.Call call;
    private String etag = "";
    private boolean isStale = true;
    private int failures;

    Watch(String path, boolean isConfiguration) {
      this.path = Instances.NAMESPACE + path;
      this.isConfiguration = isConfiguration;
    }

    /** Waits for a change. After a failure, it first reads without waiting. */
    void poll() {
      Category category = isStale ? Category.READ : Category.POLL;
      boolean isConditional = !etag.isEmpty() && !(isConfiguration && isStale);
      long sentMillis = HttpLoop.nowMillis();
      call =
          client
          .new Call(category, path, isConditional ? "If-None-Match: " + etag + "\r\n" : "", "");
      call.send(
          NO_TIMEOUT,
          response -> onResponse(response, HttpLoop.nowMillis() - sentMillis),
          () -> {
            isStale = true;
            pause(client.pauseMillis(category));
          });
    }

    private void onResponse(Response response, long tookMillis) {
      requireSuccess(response);
      String previous = etag;
      etag = response.header("ETag");
      boolean isNews = isStale || !etag.equals(previous);
      isStale = false;
      if (response.status() == 200 && isConfiguration) {
        onConfiguration(response);
      } else if (response.status() == 200 && !previous.isEmpty()) {
        events.merge(EXPIRIES, 1L, Long::sum);
      }
      if (!isNews && tookMillis < IDLE_POLL_MILLIS_MIN) {
        pause(IDLE_POLL_MILLIS_MIN);
        return;
      }
      if (isNews || isConfiguration) {
        failures = 0;
      }
      poll();
    }

    private void pause(long atLeastMillis) {
      loop.after(atLeastMillis + client.backoffMillis(failures++, BACKOFF_MILLIS_MAX), this::poll);
    }
  }
}
