package dev.muster.cluster.robustness;

import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Nemesis.Fault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Checks that every acknowledged write, and each action that other workloads expect of the leader,
 * is in the audit log once, and that no node's hash chain breaks. Each node has its own part of the
 * log, so the records around a fault that may replace a disk are not checked.
 */
final class AuditWorkload extends RoundWorkload {
  private static final String NAMESPACE = "/api/v1/namespaces/audited";

  private final BlockingQueue<Event> unchecked = new LinkedBlockingQueue<>();
  private final List<String> violations = new ArrayList<>();
  private boolean mayHaveLostRecords;

  private record Event(String action, String subject) {
    /** Returns a search for this action in the subject's namespace. */
    String query() {
      return "action=" + action + "&subject=namespaces/" + subject.split("/", -1)[1];
    }
  }

  AuditWorkload(ClusterClient client) {
    super(client);
  }

  /** Requires the log to have this action, which has just been seen, exactly once. */
  void expect(String action, String path) {
    unchecked.add(new Event(action, path.replace("/api/v1/", "")));
  }

  @Override
  void prepare() {
    client.send("PUT", NAMESPACE, null).expect(201);
  }

  @Override
  void play(int round) throws ClusterClient.UnknownOutcome {
    String item = NAMESPACE + "/configs/" + round;
    client.sendOnce("PUT", item, "a").expect(201);
    expect("config.put", item);
  }

  /** By now, every workload has ended the round that the previous fault met. */
  @Override
  public void beforeFault(Fault fault) {
    client.setAwaited(true);
    settle();
    client.setAwaited(false);
    mayHaveLostRecords = fault.mayReplaceDisk();
  }

  @Override
  void settle() {
    List<Event> events = new ArrayList<>();
    unchecked.drainTo(events);
    if (!mayHaveLostRecords) {
      events.stream().collect(groupingBy(Event::query)).forEach(this::checkRecords);
    }
    JsonNode check =
        ClusterClient.await(
            "all nodes check their audit logs",
            () -> client.send("GET", "/api/v1/audit/check", null).expect(200).json(),
            json -> json.path("nodes").size() == client.nodes().size());
    violations.addAll(check.findValuesAsText("fault"));
  }

  /**
   * The leader records its own actions after their commit. Its successor may record one again, so
   * records with the same revision are one event.
   */
  private void checkRecords(String query, List<Event> events) {
    Map<String, Set<Long>> revisionsBySubject = new HashMap<>();
    ClusterClient.await(
        "no event lacks its record",
        () -> {
          for (JsonNode record : search(query)) {
            revisionsBySubject
                .computeIfAbsent(record.path("subject").asText(), _ -> new TreeSet<>())
                .add(record.path("revision").asLong());
          }
          return events.stream()
              .filter(each -> !revisionsBySubject.containsKey(each.subject))
              .toList();
        },
        List::isEmpty);
    for (Event event : events) {
      Set<Long> revisions = revisionsBySubject.get(event.subject);
      if (revisions.size() > 1) {
        violations.add(event + " has happened at the revisions " + revisions);
      }
    }
  }

  /** Returns the matching records of all nodes. Repeats a page that leaves out a busy node. */
  private List<JsonNode> search(String query) {
    List<JsonNode> records = new ArrayList<>();
    String cursor = "";
    do {
      String path = "/api/v1/audit?outcome=done&limit=1000&" + query + cursor;
      JsonNode page =
          ClusterClient.await(
              "all nodes answer " + path,
              () -> client.send("GET", path, null).expect(200).json(),
              json -> json.path("silentNodes").isEmpty());
      page.path("records").forEach(records::add);
      cursor = page.path("next").isTextual() ? "&cursor=" + page.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return records;
  }

  @Override
  public List<String> violations() {
    return violations;
  }

  /** Writes an item twice. */
  @Override
  public boolean breakGuarantee() {
    String item = NAMESPACE + "/configs/twice";
    client.send("PUT", item, "a").expect(201);
    client.send("PUT", item, "b").expect(200);
    expect("config.put", item);
    mayHaveLostRecords = false;
    settle();
    return true;
  }
}
