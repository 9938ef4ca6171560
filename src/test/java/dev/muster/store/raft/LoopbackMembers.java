package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.Abstention;

/** Starts clusters in this process, with real logs and loopback sockets. */
public final class LoopbackMembers {
  private LoopbackMembers() {}

  /** Returns the settings of the members n1, n2 and n3. */
  public static Map<String, RaftConfig> three(Path directory) {
    List<String> names = List.of("n1", "n2", "n3");
    List<Integer> ports = freePorts(names.size());
    List<String> hosts = hosts(ports);
    Map<String, RaftConfig> configs = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      configs.put(
          name,
          new RaftConfig(
              RaftConfig.CLUSTER,
              name,
              names,
              "127.0.0.1",
              ports.get(i),
              hosts,
              directory.resolve(name),
              RaftConfig.SNAPSHOT_LOG_BYTES));
    }
    return configs;
  }

  /** Starts the members concurrently, because none is ready without a majority. */
  public static void start(Collection<RaftConfig> configs, Consumer<RaftConfig> start) {
    CompletableFuture.allOf(
            configs.stream()
                .map(config ->
                    CompletableFuture.runAsync(
                        () -> start.accept(config), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /** Starts a new cluster and waits until every member votes. */
  public static void bootstrap(Collection<RaftConfig> configs, Consumer<RaftConfig> start)
      throws Exception {
    start(configs, start);
    Await.until(
        "every member votes",
        () ->
            configs.stream()
                .noneMatch(each -> Files.exists(each.directory().resolve(Abstention.MARKER))));
  }

  /** Waits for a leader and returns it. */
  static RaftChannel leader(Collection<RaftChannel> channels) throws Exception {
    return Await.that("a leader is elected")
        .until(
            () -> channels.stream().filter(each -> each.status().leader()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Replicates the texts to all members, and retries if a slow machine causes a leader change. */
  static void write(
      Collection<RaftChannel> channels,
      Collection<RecordingStateMachine> machines,
      List<String> texts)
      throws Exception {
    Callable<Boolean> written =
        () -> machines.stream().allMatch(journal -> journal.texts().containsAll(texts));
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
    while (!written.call()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("no leader lasted long enough to commit the entries");
      }
      RaftChannel leader = leader(channels);
      long term = leader.status().term();
      texts.forEach(text -> leader.propose(text.getBytes(UTF_8), term));
      Await.until(
          "all members have applied the entries",
          () -> written.call() || !leader.status().leader() || leader.status().term() != term);
    }
  }

  static List<String> hosts(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  static List<Integer> freePorts(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }
}
