package dev.muster.protocol.traffic;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.outbox.Webhook;
import dev.muster.protocol.rest.DnsAndChecks;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests every state of an instance against every reader of the catalog. */
@QuarkusTest
@TestProfile(DnsAndChecks.class)
class WhoGetsTrafficTest {
  /** The table as this test recorded it with 0.8.0. */
  private static final Path RELEASED = Path.of("src/test/resources/traffic/0.8.0.md");

  @Inject LocalStore store;

  @Test
  void everyReaderGivesWhatWasRecorded() throws Exception {
    String table = String.join("\n", readTable()) + "\n";
    if (System.getProperty("docs.update") != null) {
      Files.writeString(RELEASED, table);
    }
    assertEquals(Files.readString(RELEASED), table);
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
        new ServiceMonitor(store, () -> store.clock().millis() + TimeUnit.HOURS.toMillis(1));
    monitor.begin(new LeaderTerm(store.local().revision()));
    monitor.tick(0);
  }
}
