package dev.muster.bench;

import dev.muster.bench.Results.Row;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the server's CPU time for changes to a namespace of many applications that share a file.
 * Arguments: optionally the jar of a release to compare with, and the numbers of applications, by
 * default 100 and 1,000. See {@code docs/reference/performance.md}.
 */
public final class ApplicationBench {
  private static final String GIT = "/api/v1/namespaces/git";
  private static final String DIRECT = "/api/v1/namespaces/direct";
  private static final String SHARED = "application.yml";
  private static final int SHARED_KEYS = 600;
  private static final int OWN_KEYS = 20;
  private static final int PLAIN_WRITES = 1_000;
  private static final Duration MEASURE_FOR = Duration.ofSeconds(3);

  /** Naming a sharing mode turns off the startup cache, which only one of the builds may have. */
  private static final String[] JVM =
      System.getProperty("bench.jvm", "-Xmx512m -XX:TieredStopAtLevel=1 -Xshare:auto").split(" +");

  private final MusterClient client = new MusterClient(Duration.ofMinutes(2));
  private final MusterProcess server;
  private final URI node;
  private final int size;
  private final String subject;
  private final Results results;
  private int serial;

  private interface Work {
    void run() throws Exception;
  }

  private ApplicationBench(MusterProcess server, int size, String subject, Results results) {
    this.server = server;
    this.node = server.uri();
    this.size = size;
    this.subject = subject;
    this.results = results;
  }

  public static void main(String[] arguments) throws Exception {
    List<String> sizes = new ArrayList<>(List.of(arguments));
    Map<String, Path> builds = new LinkedHashMap<>();
    if (!sizes.isEmpty() && sizes.get(0).endsWith(".jar")) {
      builds.put("Release", Path.of(sizes.remove(0)).toAbsolutePath());
    }
    builds.put("This build", MusterProcess.jar());
    List<String> subjects = new ArrayList<>(builds.keySet());
    Results results = new Results(subjects.get(0));
    for (int round = 0; round < Integer.getInteger("bench.rounds", 3); round++) {
      for (String size : sizes.isEmpty() ? List.of("100", "1000") : sizes) {
        for (String subject : subjects) {
          measure(builds.get(subject), Integer.parseInt(size), subject, results);
        }
      }
      Collections.reverse(subjects); // A drift in the machine's speed then favors neither.
    }
    results.print();
  }

  private static void measure(Path jar, int size, String subject, Results results)
      throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (var daemon = new GitDaemon(directory);
        var cluster = new MusterCluster(1, directory.resolve("data"), directory).jvm(JVM)) {
      MusterProcess server = cluster.nodes().get(0);
      server.build(jar).set("muster.outbound.allow", "127.0.0.1/32");
      cluster.start();
      var bench = new ApplicationBench(server, size, subject, results);
      var repository = new TestRepository(directory, "config");
      bench.load(repository, daemon.url(repository.name()));
      bench.run(repository);
    }
    Benchmarks.delete(directory); // A failed run keeps its logs.
  }

  /** Gives two namespaces the same files. Only one follows the repository. */
  private void load(TestRepository repository, String url) throws IOException {
    List<String> files = new ArrayList<>(List.of(SHARED, edited(SHARED)));
    for (int i = 0; i < size; i++) {
      files.addAll(List.of("app" + i + ".yml", edited("app" + i + ".yml")));
      files.addAll(List.of("app" + i + "-prod.yml", "own1: prod"));
    }
    repository.commit("First", files.toArray(String[]::new));
    client.putJson(node, GIT, Map.of()).expect(201);
    client.putJson(node, GIT + "/source", Map.of("url", url, "ref", "main")).expect(201);
    sync();
    client.putJson(node, DIRECT, Map.of()).expect(201);
    for (int i = 0; i < files.size(); i += 2) {
      publish(files.get(i), files.get(i + 1));
    }
  }

  private void run(TestRepository repository) throws Exception {
    for (String file : List.of("app7.yml", SHARED)) {
      String of = file.equals(SHARED) ? ", shared file" : ", own file";
      measure(
          "A one-line Git commit" + of,
          () -> {
            repository.commit("Change", file, edited(file));
            sync();
          });
      measure(
          "A publish with a reference" + of, () -> publish(file, edited(file) + "url: /${key1}\n"));
      publish(file, edited(file));
      String request = DIRECT + "/change-requests/" + propose(file);
      measure("Reading a one-key change request" + of, () -> client.get(node, request).expect(200));
    }
    measureWithWatchers();
    measure(
        "%,d plain writes".formatted(PLAIN_WRITES),
        () -> {
          for (int i = 0; i < PLAIN_WRITES; i++) {
            publish("app" + i % size + ".yml", edited("app.yml"));
          }
        });
    measureHeap();
  }

  /** Returns a file whose last line is new. */
  private String edited(String file) {
    String line = file.equals(SHARED) ? "key%d: value %<d\n" : "own%d: value %<d\n";
    return IntStream.range(1, file.equals(SHARED) ? SHARED_KEYS : OWN_KEYS)
            .mapToObj(line::formatted)
            .collect(Collectors.joining())
        + line.formatted(0).replace("value 0", "edit " + serial++);
  }

  private void publish(String item, String content) throws IOException {
    client
        .put(node, DIRECT + "/configs/" + item, content, "Content-Type", "application/yaml")
        .expect(200, 201);
  }

  private void sync() throws IOException {
    for (int attempt = 0; attempt < 20; attempt++) {
      var response = client.send(node, "POST", GIT + "/source/sync", "").expect(200, 202);
      if (response.json().path("state").asText().equals("synced")) {
        return;
      }
    }
    throw new IllegalStateException("The source did not sync.");
  }

  private int propose(String item) throws IOException {
    var change = new JsonObject().put("item", item).put("content", edited(item));
    String body = new JsonObject().put("changes", List.of(change)).encode();
    return client
        .send(node, "POST", DIRECT + "/change-requests", body, "Content-Type", "application/json")
        .expect(201)
        .json()
        .path("number")
        .asInt();
  }

  private void measureWithWatchers() throws Exception {
    AtomicInteger answered = new AtomicInteger();
    publish("unread/notes.yml", "");
    try (Load load = new Load()) {
      List<Connection> connections = load.connect(List.of(node), size);
      List<Buffer> polls = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        String path = DIRECT + "/effective/app" + i + "?profile=prod";
        String etag = client.get(node, path).expect(200).etag();
        polls.add(
            Connection.encode("GET", node, path, null, "If-None-Match", etag, "Prefer", "wait=60"));
      }
      load.onLoop(() -> {
        for (int i = 0; i < size; i++) {
          connections.get(i).send(polls.get(i), answered::set);
        }
      });
      measure(
          "A publish that nobody reads, with watchers",
          () -> {
            publish("unread/notes.yml", "edit: " + serial++);
            cpuNanosOnceIdle(); // Watchers would otherwise take several publishes at once.
          });
      if (answered.get() != 0) {
        throw new IllegalStateException("A watcher stopped waiting, with status " + answered);
      }
    }
  }

  /** Measures what listing the applications leaves on the heap of a restarted server. */
  private void measureHeap() throws Exception {
    server.stop();
    server.start().awaitReady();
    cpuNanosOnceIdle();
    long before = Jvm.liveHeapBytes(server.pid());
    client.get(node, DIRECT + "/applications").expect(200);
    add("Index and parsed files, KiB", (Jvm.liveHeapBytes(server.pid()) - before) / 1024.0);
  }

  /** Runs the work once to warm up, and then repeatedly. Includes the server's background work. */
  private void measure(String name, Work work) throws Exception {
    work.run();
    long before = cpuNanosOnceIdle();
    long end = System.nanoTime() + MEASURE_FOR.toNanos();
    int count = 0;
    for (; count == 0 || System.nanoTime() < end; count++) {
      work.run();
    }
    add(name + ", ms", (cpuNanosOnceIdle() - before) / 1e6 / count);
  }

  private void add(String name, double value) {
    results.add(Row.cost("%,d applications: %s".formatted(size, name)), subject, value);
  }

  private long cpuNanosOnceIdle() throws InterruptedException {
    return Jvm.cpuNanosOnceIdle(
        List.of(ProcessHandle.of(server.pid()).orElseThrow()), Duration.ofMillis(200));
  }
}
