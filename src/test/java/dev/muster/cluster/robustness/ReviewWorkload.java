package dev.muster.cluster.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.robustness.ClusterClient.UnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Checks that each change request is published once, at once or on schedule, and that nothing is
 * published without an approval of its current version.
 */
final class ReviewWorkload extends RoundWorkload {
  /** Keeps the open requests of a namespace below their limit. */
  private static final int ROUNDS_PER_NAMESPACE = 100;

  private final AuditWorkload audit;
  private final OutcomeChecker checker;
  private String namespace;
  private String lastScheduled;

  ReviewWorkload(ClusterClient client, AuditWorkload audit) {
    super(client);
    this.audit = audit;
    this.checker = new OutcomeChecker(client);
  }

  @Override
  void play(int round) throws UnknownOutcome {
    namespace = "/api/v1/namespaces/reviews-" + round / ROUNDS_PER_NAMESPACE;
    client.send("PUT", namespace, "{\"approvals\": 1}", ClusterClient.JSON).expect(200, 201);
    String item = "item-" + round;
    assertEquals("review-needed", client.send("PUT", namespace + "/configs/" + item, "a").code());
    switch (round % 3) {
      case 1 -> publishOneOfTwo(item);
      case 2 -> publishOnSchedule(item);
      default -> rollOut(item);
    }
  }

  /** Of two requests for the same items, the second needs a rebase and then a new approval. */
  private void publishOneOfTwo(String item) throws UnknownOutcome {
    String changes = change(item, "") + "," + change(item + "-too", "");
    long first = create(changes);
    // Without another message, this would be a repetition of the first.
    long second = create(changes, "again");
    assertEquals(first + 1, second, "a request was created twice");
    String tomorrow = "publish&at=" + Instant.now().plus(Duration.ofDays(1));
    assertRejected(first, "approve&version=1&author=ann", "own-change-request");
    assertRejected(first, "publish", "review-needed");
    assertAccepted(first, "approve&version=1&author=bob");
    assertAccepted(first, "publish");
    assertRejected(second, "publish", "review-needed");
    assertAccepted(second, "approve&version=1&author=bob");
    assertRejected(second, tomorrow, "base-moved");
    assertAccepted(second, "rebase");
    assertRejected(second, tomorrow, "review-needed");
    assertAccepted(second, "approve&version=2&author=bob");
    assertAccepted(second, tomorrow);

    long revision =
        client.read(request(first)).expect(200).json().requiredAt("/request/revision").asLong();
    for (String name : List.of(item, item + "-too")) {
      checker.awaitForGood(
          namespace + "/history/" + name,
          json -> json.path("releases").findValuesAsText("revision"),
          List.of(Long.toString(revision)));
    }
    awaitState(first, "published", 1);
    awaitState(second, "scheduled", 2);
    lastScheduled = request(second);
  }

  private void publishOnSchedule(String item) throws UnknownOutcome {
    long number = create(change(item, ""));
    assertAccepted(number, "approve&version=1&author=bob");
    Instant due = Instant.now().plusSeconds(2);
    Response scheduled = client.sendOnce("POST", request(number) + "?action=publish&at=" + due, "");
    if (scheduled.status() != 200) {
      assertFalse(Instant.now().isBefore(due), scheduled::toString); // A fault has delayed it.
      return;
    }
    awaitState(number, "published", 1);
    assertFalse(Instant.now().isBefore(due), "the request was published early");
    checker.awaitReleases(namespace, item, 1);
    audit.expect("change-request.publish", request(number));
  }

  /** The rollout of an existing item includes the new item of the same request. */
  private void rollOut(String item) throws UnknownOutcome {
    publish(create(change(item, "")));
    String rollout = ", \"rollout\": {\"steps\": \"5:1d,100\"}";
    publish(create(change(item + "-new", "") + "," + change(item, rollout)));
    for (String name : List.of(item, item + "-new")) {
      checker.awaitForGood(
          namespace + "/rollouts/" + name,
          json -> json.required("rollout").required("begun").equals(json.at("/rollout/modified")),
          true);
    }
    checker.awaitReleases(namespace, item, 1);
    checker.awaitReleases(namespace, item + "-new", 0);
  }

  private void publish(long number) {
    assertAccepted(number, "approve&version=1&author=bob");
    assertAccepted(number, "publish");
  }

  private void awaitState(long number, String state, int version) {
    checker.awaitForGood(
        request(number),
        json ->
            List.of(
                json.at("/request/state").asText(),
                json.at("/request/version").asInt(),
                json.at("/request/approvals").findValuesAsText("by")),
        List.of(state, version, List.of("said:bob")));
  }

  private static String change(String item, String extraFields) {
    return "{\"item\": \"%s\", \"content\": \"%d\"%s}"
        .formatted(item, extraFields.length(), extraFields);
  }

  /** Creates a request as ann, and returns its number. */
  private long create(String changes) throws UnknownOutcome {
    return create(changes, "");
  }

  private long create(String changes, String message) throws UnknownOutcome {
    String query = "?author=ann" + (message.isEmpty() ? "" : "&message=" + message);
    String body = "{\"changes\": [" + changes + "]}";
    return client
        .sendOnce("POST", namespace + "/change-requests" + query, body, ClusterClient.JSON)
        .expect(201)
        .json()
        .required("number")
        .asLong();
  }

  private String request(long number) {
    return namespace + "/change-requests/" + number;
  }

  /** A repeated action may find that its first attempt has published the request. */
  private void assertAccepted(long number, String action) {
    Response response = client.send("POST", request(number) + "?action=" + action, "");
    assertTrue(
        response.status() == 200 || response.code().equals("change-request-ended"),
        response::toString);
  }

  private void assertRejected(long number, String action, String code) {
    Response response = client.send("POST", request(number) + "?action=" + action, "");
    assertEquals(code, response.code(), response::toString);
  }

  @Override
  boolean hasPlayedEnough() {
    return lastScheduled != null;
  }

  @Override
  public List<String> violations() {
    return checker.violations();
  }

  /** Publishes tomorrow's request today. */
  @Override
  public boolean breakGuarantee() {
    client.send("POST", lastScheduled + "?action=publish", "").expect(200);
    return true;
  }
}
