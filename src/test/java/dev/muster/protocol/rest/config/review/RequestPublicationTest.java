package dev.muster.protocol.rest.config.review;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import jakarta.inject.Inject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the publication of approved requests as a rollout, at a set time and in a freeze. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class RequestPublicationTest extends ReviewFixture {

  @Inject ReplicatedStore store;

  @Test
  void aRolloutIsApprovedWithItsSteps() {
    String template =
        """
        {"changes": [{"item": "web/limits.yaml", "content": "max: 2",
          "rollout": {"steps": "%s", "where": "zone=a"}}]}
        """;
    as(ann)
        .contentType(ContentType.JSON)
        .body(template.formatted("5:10m,25"))
        .post(requests)
        .then()
        .statusCode(400)
        .body("field", equalTo("changes[0].rollout.steps"))
        .body("detail", containsString("must end with 100"));
    String request = createRequest(ann, template.formatted("5:10m,100"));
    as(bob)
        .get(request)
        .then()
        .body("changes[0].rollout.steps", equalTo("5:10m,100"))
        .body("changes[0].rollout.where", containsString("zone"));
    postAction(bob, request, "approve&version=1").statusCode(200);
    postAction(ann, request, "publish").statusCode(200);
    assertEquals("max: 1", read("web/limits.yaml"));
    String rollout = namespace + "/rollouts/web/limits.yaml";
    as(ann).get(rollout).then().body("rollout.percent", equalTo(5));
    as(ann).post(rollout + "?promote=true").then().body("code", equalTo("review-needed"));
    as(ann).post(rollout + "?state=paused").then().statusCode(200);
  }

  /** Leader tasks do not run here, so ScheduledRequestsTest covers the publication itself. */
  @Test
  void schedulesOnlyPublishableRequests() {
    String request = createRequest(ann, CHANGES);
    String time = Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.MILLIS).toString();
    postAction(ann, request, "publish&at=" + time)
        .statusCode(409)
        .body("code", equalTo("review-needed"));
    postAction(bob, request, "approve&version=1").statusCode(200);
    postAction(ann, request, "publish&at=2020-01-01T00:00:00Z")
        .statusCode(400)
        .body("parameter", equalTo("at"));
    postAction(ann, request, "publish&at=" + time).statusCode(200);
    as(ann)
        .get(request)
        .then()
        .body("request.state", equalTo("scheduled"))
        .body("request.at", equalTo(time));
  }

  @Test
  void listsFailedSchedulesAcrossNamespaces() {
    String namespaceName = namespace.substring(namespace.lastIndexOf('/') + 1);
    String other = "{\"changes\": [{\"item\": \"web/old\", \"delete\": true}]}";
    createRequest(ann, CHANGES);
    String withdrawn = createRequest(ann, other);
    as(ann).delete(withdrawn).then().statusCode(200);
    createRequest(ann, other);
    Map<String, String> missed = Map.of("version", "1", "missed", "it has 0 of 1 approvals");
    var path = dev.muster.config.review.ChangeRequest.path(namespaceName, 3);
    store // Record the failure as the leader would.
        .submit(
            new Command.Transact(
                List.of(), List.of(new Change.SetAttributes(path, Change.attributes(missed)))))
        .join();

    String all = Http.API + "/change-requests";
    as(ann)
        .get(all + "?missed=true")
        .then()
        .body("filtered", equalTo(true))
        .body("requests.namespace", contains(namespaceName));
    String inNamespace = "requests.findAll { it.namespace == '" + namespaceName + "' }.request";
    as(admin)
        .get(all + "?missed=true")
        .then()
        .statusCode(200)
        .body(inNamespace + ".number", contains(3))
        .body(inNamespace + ".missed", contains("it has 0 of 1 approvals"));
    as(admin).get(all + "?open=true").then().body(inNamespace + ".number", contains(1, 3));
    as(admin).get(all).then().body(inNamespace + ".number", contains(1, 2, 3));
  }

  @Test
  void inAFrozenNamespaceOnlyAnAdministratorPublishes() {
    Instant now = Instant.now();
    setReviewPolicy(
            "{\"freezes\": [{\"from\": \"%s\", \"until\": \"%s\", \"reason\": \"sale\"}]}"
                .formatted(now.minusSeconds(60), now.plusSeconds(3_600)))
        .statusCode(200);
    as(admin)
        .get(namespace)
        .then()
        .body("approvals", equalTo(1))
        .body("freezes[0].reason", equalTo("sale"));
    String request = createRequest(ann, CHANGES);
    postAction(bob, request, "approve&version=1").statusCode(200);
    as(ann).get(request).then().body("blocked", equalTo("frozen"));
    postAction(ann, request, "publish").statusCode(409).body("code", equalTo("frozen"));
    postAction(ann, request, "publish&at=" + now.plusSeconds(1_800))
        .statusCode(409)
        .body("code", equalTo("frozen"))
        .body("reason", equalTo("sale"));
    postAction(ann, request, "publish&force=true").statusCode(403).body("verb", equalTo("admin"));
    postAction(admin, request, "publish&force=true").statusCode(200);
    assertEquals("max: 2", read("web/limits.yaml"));
    as(admin)
        .get(Http.API + "/audit/acts")
        .then()
        .body("records[0].action", equalTo("change-request.force-publish"));
  }

  @Test
  void oneItemsPublisherMayEndAHaltedRolloutButNotResumeIt() {
    setReviewPolicy("{\"approvals\": 0}").statusCode(200);
    String item = namespace + "/configs/web/limits.yaml";
    as(ann).body("max: 5").put(item).then().statusCode(200);
    String whole =
        """
        {"changes": [
          {"item": "web/limits.yaml", "content": "max: 9", "rollout": {"steps": "5:1h,100"}},
          {"item": "pay/fee.yaml", "content": "fee: 1", "rollout": {"steps": "5:1h,100"}}]}
        """;
    postAction(admin, createRequest(admin, whole), "publish").statusCode(200);
    String other = namespace + "/rollouts/pay/fee.yaml";
    as(admin).post(other + "?state=halted").then().statusCode(200);

    as(ann).post(namespace + "/rollouts/web/limits.yaml?state=running").then().statusCode(403);
    as(ann).post(namespace + "/rollouts/web/limits.yaml?promote=true").then().statusCode(403);
    as(admin).get(other).then().statusCode(200);

    as(ann).body("max: 3").put(item).then().statusCode(200);
    as(admin).get(other).then().statusCode(404);
  }
}
