package dev.muster.bench;

import dev.muster.bench.Results.Row;
import dev.muster.bench.Wrk.Request;
import dev.muster.cluster.MusterClient;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One round of the comparison with Consul, on a cluster that has just become ready. */
final class HttpWorkloads {
  private static final int FIRST_SECONDS = 10;
  private static final int KEY_CREATION_SECONDS = 3;
  private static final int MEASURED_SECONDS = Integer.getInteger("bench.seconds", 5);
  private static final int LISTED_INSTANCES = 50;
  private static final int LONG_POLLS = 5_000;
  private static final int WARM_PUBLISHES = 12;
  private static final int PUBLISHES = 7;
  private static final Duration FAILOVER_WITHIN = Duration.ofSeconds(6);

  /** The names of the workloads to run, from the property {@code bench.workloads}. */
  private static final Set<String> SELECTED =
      select("writes", "reads", "polls", "hot", "lists", "registrations", "failover");

  private final MusterClient http = new MusterClient(Duration.ofSeconds(10));
  private final Wrk wrk = new Wrk();
  private final Map<Request, Double> rates = new HashMap<>();
  private final HttpCluster cluster;
  private final URI leader;
  private final String subject;
  private final Results results;
  private final int warmSeconds;

  /** Each workload of {@code wrk} is warmed up for {@code warmSeconds} before it is measured. */
  HttpWorkloads(HttpCluster cluster, String subject, int warmSeconds, Results results) {
    this.cluster = cluster;
    this.leader = cluster.leader().uri();
    this.subject = subject;
    this.warmSeconds = warmSeconds;
    this.results = results;
  }

  private static Set<String> select(String... all) {
    List<String> chosen =
        List.of(System.getProperty("bench.workloads", String.join(",", all)).split(",", -1));
    if (!List.of(all).containsAll(chosen)) {
      throw new IllegalArgumentException(
          "bench.workloads must be some of " + List.of(all) + ", not " + chosen);
    }
    return Set.copyOf(chosen);
  }

  /** Runs the selected workloads, and kills the leader in the last one. */
  void run() throws Exception {
    results.add(Row.cost("Three nodes ready, ms"), subject, cluster.readyMillis());
    Request write = HttpApi.CONSUL.write();
    results.add(Row.rate("First 10 s, writes"), subject, wrk.run(leader, write, FIRST_SECONDS));
    wrk.run(leader, write, Math.max(1, ComparisonBench.WARM_SECONDS - FIRST_SECONDS));
    long residentBytes = 0;
    for (ProcessHandle process : cluster.processes()) {
      residentBytes += Jvm.residentBytes(process.pid());
    }
    results.add(Row.cost("Resident memory after writes, MiB"), subject, residentBytes / 0x1p20);

    measure("writes", Row.rate("Writes"), api -> rate(api.write()));
    for (HttpApi api : apisFor("reads")) {
      if (!rates.containsKey(api.write())) {
        wrk.run(leader, api.write(), KEY_CREATION_SECONDS);
      }
    }
    measure("reads", Row.rate("Default reads"), api -> rate(api.read()));
    measure("reads", Row.rate("Stale reads"), api -> rate(api.staleRead()));
    measure("polls", Row.cost("Publish to the last of 5,000 long polls, ms"), this::deliveryMillis);
    measure("hot", Row.rate("Writes to one key"), api -> rate(api.write("hot")));
    measure("lists", Row.rate("Instance lists"), this::listRate);
    measure("registrations", Row.rate("Registrations"), api -> rate(api.registration()));
    if (SELECTED.contains("failover")) {
      results.add(
          Row.cost("Failover, ms"),
          subject,
          Failover.gapMillis(
              cluster.followers(),
              HttpApi.CONSUL.items(),
              cluster.leader()::kill,
              FAILOVER_WITHIN));
    }
  }

  /** Runs the selected workloads, each in a row per API, to compare two builds of Muster. */
  void runForRegressions() throws Exception {
    results.add(Row.cost("Three nodes ready, ms"), subject, cluster.readyMillis());
    wrk.run(leader, HttpApi.CONSUL.write(), ComparisonBench.WARM_SECONDS);
    measureInRows("writes", "Writes", api -> rate(api.write()));
    for (HttpApi api : apisFor("polls")) {
      results.add(
          Row.cost("Publish to 5,000 long polls (" + api.name() + "), ms"),
          subject,
          deliveryMillis(api));
    }
    measureInRows("hot", "Writes to one key", api -> rate(api.write("hot")));
    measureInRows("lists", "Instance lists", this::listRate);
    measureInRows("registrations", "Registrations", api -> rate(api.registration()));
  }

  private void measureInRows(String id, String name, Workload workload) throws Exception {
    for (HttpApi api : apisFor(id)) {
      results.add(Row.rate(name + " (" + api.name() + ")"), subject, workload.measure(api));
    }
  }

  private interface Workload {
    double measure(HttpApi api) throws Exception;
  }

  /** Returns the APIs to measure a workload with, which are none unless it is selected. */
  private List<HttpApi> apisFor(String id) {
    return SELECTED.contains(id) ? cluster.apis() : List.of();
  }

  private void measure(String id, Row row, Workload workload) throws Exception {
    for (HttpApi api : apisFor(id)) {
      String name = cluster.apis().size() == 1 ? subject : subject + ", " + api.name();
      results.add(row, name, workload.measure(api));
    }
  }

  /** Measures a request only once, because default reads by REST are stale reads. */
  private double rate(Request request) throws Exception {
    if (!rates.containsKey(request)) {
      wrk.run(leader, request, warmSeconds);
      rates.put(request, wrk.run(leader, request, MEASURED_SECONDS));
    }
    return rates.get(request);
  }

  private double listRate(HttpApi api) throws Exception {
    for (int i = 0; i < LISTED_INSTANCES; i++) {
      Request request = api.listedRegistration(i);
      http.put(leader, request.path(), request.body(), "Content-Type", request.contentType())
          .expect(200, 201);
    }
    return rate(api.instances());
  }

  private double deliveryMillis(HttpApi api) throws Exception {
    try (Load load = new Load();
        Waiters polls = new LongPolls(load, List.of(leader), api.longPolls(), LONG_POLLS)) {
      polls.deliveries(WARM_PUBLISHES, cluster.processes());
      return polls.deliveries(PUBLISHES, cluster.processes()).percentileMillis(50);
    }
  }
}
