package dev.muster.protocol.traffic;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.outbox.Webhook;
import dev.muster.protocol.rest.DnsAndChecks;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.webhook.ServiceMonitor;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests every state of an instance against every reader of the catalog. */
@QuarkusTest
@TestProfile(DnsAndChecks.class)
class WhoGetsTrafficTest {
  /** The table as this test recorded it with 0.8.0. */
  private static final Path RELEASED = Path.of("src/test/resources/traffic/0.8.0.md");

  private static final Path REFERENCE = Path.of("docs/reference/discovery.md");

  /**
   * The readers of each state that differ from 0.8.0. The upgrade steps name each change. The field
   * {@code traffic} and the count {@code serving} are new.
   */
  private static final String CHANGES =
      """
      Warning: `service.down`
      Critical: `form=compact`, Java client with `all()`
      Silent and protected: Problems
      Drained: Java client with `all()`
      In maintenance: Java client with `all()`
      Weight 0: Prometheus, Problems, `service.down`
      Weight 0 by a rule: Prometheus, Problems, `service.down`
      Weight 0 and warning: Prometheus, `service.down`
      Offline in Nacos: `health=passing`, `health=warning`, `form=compact`, DNS, Prometheus, Counts, Problems, `service.down`
      Offline in Nacos, and 5 by a rule: `health=passing`, `health=warning`, `form=compact`, Java client, Java client with `all()`, DNS, Consul DNS, Consul, Eureka, ZooKeeper, Prometheus, A bridge's copy, Counts, Problems, `service.down`
      Unhealthy in Nacos: `health=passing`, `health=warning`, `form=compact`, DNS, Prometheus, Counts, Problems, `service.down`
      Unhealthy in Nacos, and 5 by a rule: `health=passing`, `health=warning`, `form=compact`, Java client, Java client with `all()`, DNS, Consul DNS, Consul, Eureka, ZooKeeper, Prometheus, A bridge's copy, Counts, Problems, `service.down`
      `OUT_OF_SERVICE` in Eureka: Java client with `all()`
      `DOWN` in Eureka: `form=compact`, Java client with `all()`
      """;

  @Inject LocalStore store;

  /** Run it with {@code -Ddocs.update} to rewrite the reference's table. */
  @Test
  void readersFollowTheReferenceAndDifferFromTheLastReleaseOnlyOnPurpose() throws Exception {
    List<String> table = readTable();

    String page = Files.readString(REFERENCE);
    String expected =
        page.replaceFirst(
            "(?m)^\\| State \\|.*\n(\\|.*\n)*",
            Matcher.quoteReplacement(String.join("\n", mergeEqualStates(table)) + "\n"));
    if (System.getProperty("docs.update") != null) {
      Files.writeString(REFERENCE, expected);
    }
    assertTrue(expected.contains(table.get(0)), "the reference has no table of states");
    assertEquals(expected, Files.readString(REFERENCE));
    assertEquals(CHANGES, differences(Files.readAllLines(RELEASED), table));
  }

  /** Gives one row to the states that all readers treat alike. */
  private static List<String> mergeEqualStates(List<String> table) {
    Map<List<String>, String> states = new LinkedHashMap<>();
    for (String row : table.subList(2, table.size())) {
      List<String> cells = cells(row);
      states.merge(cells.subList(1, cells.size()), cells.get(0), (a, b) -> a + "<br>" + b);
    }
    List<String> merged = new ArrayList<>(table.subList(0, 2));
    states.forEach((cells, names) -> merged.add(row(names, cells)));
    return merged;
  }

  private static String differences(List<String> released, List<String> table) {
    StringBuilder found = new StringBuilder();
    List<String> readers = cells(table.get(0));
    for (int row = 2; row < table.size(); row++) {
      List<String> before = cells(released.get(row));
      List<String> now = cells(table.get(row).replace("| serving, ", "| "));
      String changed =
          IntStream.range(2, readers.size())
              .filter(column -> !before.get(column).equals(now.get(column)))
              .mapToObj(readers::get)
              .collect(Collectors.joining(", "));
      found.append(changed.isEmpty() ? "" : now.get(0) + ": " + changed + "\n");
    }
    return found.toString();
  }

  private static List<String> cells(String row) {
    return List.of(row.substring(2, row.length() - 2).split(" \\| ", -1));
  }

  /** Returns a Markdown table with a row for each state and a column for each reader. */
  private List<String> readTable() throws Exception {
    given().put(Http.API + "/namespaces/" + Subject.NAMESPACE);
    Map<InstanceState, List<Subject>> subjects = new EnumMap<>(InstanceState.class);
    for (InstanceState state : InstanceState.values()) {
      int number = subjects.size();
      var paired = new Subject(store, "paired-" + number, "10.30.1." + number);
      var alone = new Subject(store, "alone-" + number, "10.30.2." + number);
      new Subject(store, paired.service(), "10.30.0.1").register(1);
      state.reach.accept(paired);
      state.reach.accept(alone);
      subjects.put(state, List.of(paired, alone));
    }
    reportServicesThatAreDown();
    List<String> rows = new ArrayList<>();
    try (var readers = new Readers()) {
      for (var each : subjects.entrySet()) {
        Map<String, String> cells = readers.read(each.getValue().get(0), each.getValue().get(1));
        if (rows.isEmpty()) {
          rows.add(row("State", cells.keySet()));
          rows.add("|" + String.join("|", Collections.nCopies(cells.size() + 1, "---")) + "|");
        }
        rows.add(row(each.getKey().label, cells.values()));
      }
    }
    return rows;
  }

  private static String row(String first, Collection<String> cells) {
    return "| " + first + " | " + String.join(" | ", cells) + " |";
  }

  /** Runs the leader's task once, an hour from now, when no service counts as new. */
  private void reportServicesThatAreDown() {
    var webhook = Webhook.path(Subject.NAMESPACE, Readers.WEBHOOK);
    var settings =
        new Webhook.Settings(
            "http://127.0.0.1/", Webhook.Format.STANDARD, List.of("service.down"), "", "");
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(webhook.parent(), NodeLifetime.persistent()),
                new Change.Put(webhook, Bytes.EMPTY, settings.attributes()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty()))));
    var monitor =
        new JobRunner(
            store,
            Runnable::run,
            leadership ->
                new ServiceMonitor(
                    leadership, () -> store.clock().millis() + TimeUnit.HOURS.toMillis(1)));
    monitor.begin(new LeaderTerm(store.local().revision()));
    monitor.tick(0);
  }
}
