package dev.muster.protocol.rest.config.review;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItems;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how change requests are created, edited and reviewed. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class ChangeRequestResourceTest extends ReviewFixture {

  @Test
  void theBodyMayBeLargerThanAnItem() {
    as(ann)
        .contentType(ContentType.JSON)
        .body(
            Map.of(
                "changes",
                List.of(Map.of("item", "web/lines.txt", "content", "\n".repeat(600_000)))))
        .post(requests)
        .then()
        .statusCode(201);
  }

  @Test
  void publishesApprovedRequestAtomically() {
    as(ann)
        .body("max: 3")
        .put(namespace + "/configs/web/limits.yaml")
        .then()
        .statusCode(409)
        .body("code", equalTo("review-needed"))
        .body("approvals", equalTo(1));
    String request = createRequest(ann, CHANGES);
    as(bob)
        .get(request)
        .then()
        .statusCode(200)
        .body("request.state", equalTo("open"))
        .body("request.message", equalTo("more"))
        .body("request.items", contains("web/limits.yaml", "web/old"))
        .body("changes[0].unified", containsString("-max: 1\n"))
        .body("changes[0].moved", equalTo(false))
        .body("changes[1].delete", equalTo(true))
        .body("blocked", equalTo("review-needed"));
    postAction(bob, request, "approve").statusCode(400).body("parameter", equalTo("version"));
    postAction(ann, request, "approve&version=1").statusCode(403).body("verb", equalTo("approve"));
    postAction(admin, request, "publish").statusCode(409).body("code", equalTo("review-needed"));
    postAction(bob, request, "approve&version=1").statusCode(200);
    postAction(bob, request, "publish").statusCode(403).body("verb", equalTo("publish"));
    postAction(ann, request, "publish").statusCode(200);
    assertEquals("max: 2", read("web/limits.yaml"));
    as(admin).get(namespace + "/configs/web/old").then().statusCode(404);
    postAction(ann, request, "publish")
        .statusCode(409)
        .body("code", equalTo("change-request-ended"));
    as(bob).get(requests + "?open=true").then().statusCode(200).body("requests", empty());
    as(bob).get(requests).then().body("requests[0].state", equalTo("published"));
    as(admin)
        .get(Http.API + "/audit?subject=" + request.substring(Http.API.length() + 1))
        .then()
        .body(
            "records.action",
            hasItems("change-request.create", "change-request.approve", "change-request.publish"));
  }

  @Test
  void reviewersCommentWithdrawApprovalsAndReject() {
    String request = createRequest(ann, CHANGES);
    String reader =
        token(
            "reader-" + namespace.substring(namespace.lastIndexOf('/') + 1), "lock", "/namespaces");
    postAction(reader, request, "comment&message=hi").statusCode(403);
    postAction(bob, request, "comment").statusCode(400).body("parameter", equalTo("message"));
    postAction(bob, request, "comment&message=" + "x".repeat(2_049))
        .body("limit", equalTo("release.message"));
    postAction(bob, request, "comment&message=why").statusCode(200);
    postAction(bob, request, "approve&version=1").statusCode(200);
    postAction(ann, request, "comment&message=load").statusCode(200);
    postAction(admin, request, "unapprove")
        .statusCode(422)
        .body("code", equalTo("inapplicable-change"));
    as(ann).get(request).then().body("blocked", nullValue());
    postAction(bob, request, "unapprove").statusCode(200);
    postAction(ann, request, "publish").statusCode(409).body("code", equalTo("review-needed"));

    postAction(ann, request, "reject&version=1&message=no")
        .statusCode(403)
        .body("verb", equalTo("approve"));
    postAction(bob, request, "reject&message=no")
        .statusCode(400)
        .body("parameter", equalTo("version"));
    postAction(bob, request, "reject&version=1")
        .statusCode(400)
        .body("parameter", equalTo("message"));
    postAction(bob, request, "reject&version=1&message=no").statusCode(200);
    postAction(admin, request, "publish&force=true").body("code", equalTo("change-request-ended"));
    as(reader)
        .get(request)
        .then()
        .body("request.state", equalTo("rejected"))
        .body("comments.action", contains("comment", "comment", "reject"))
        .body("comments.message", contains("why", "load", "no"));
    as(bob).get(requests + "?open=true").then().body("requests", empty());
    as(admin)
        .get(Http.API + "/audit?subject=" + request.substring(Http.API.length() + 1))
        .then()
        .body(
            "records.action",
            hasItems(
                "change-request.comment", "change-request.unapprove", "change-request.reject"));
  }

  private void publishDirectly(String item, String content) {
    setReviewPolicy("{\"approvals\": 0}").statusCode(200);
    as(admin).body(content).put(namespace + "/configs/" + item).then().statusCode(200);
  }

  @Test
  void contentIsHiddenOnceItsItemIsSecret() {
    String request = createRequest(ann, CHANGES);
    publishDirectly("web/limits.yaml?secret=true", "max: 7");
    Runnable assertHidden =
        () ->
            as(admin)
                .get(request)
                .then()
                .body("changes[0].secret", equalTo(true))
                .body(not(containsString("max:")));
    assertHidden.run();
    String node =
        "/tree/muster/change-requests"
            + namespace.substring(namespace.lastIndexOf('/'))
            + "/r0000000001/web%252Flimits.yaml";
    as(admin).urlEncodingEnabled(false).get(Http.API + node).then().statusCode(403);
    as(admin).delete(namespace + "/configs/web/limits.yaml").then().statusCode(200);
    assertHidden.run();
    postAction(ann, request, "rebase").statusCode(200);
    assertHidden.run();
    postAction(ann, request, "publish").statusCode(200);
    assertEquals("max: 2", read("web/limits.yaml"));
    as(ann).get(namespace + "/configs/web/limits.yaml").then().statusCode(403);
  }

  private ValidatableResponse requestProperty(String token, String fields) {
    String body = "{'changes': [{'item': 'web/limits.yaml', 'property': " + fields + "}]}";
    return as(token)
        .contentType(ContentType.JSON)
        .body(body.replace('\'', '"'))
        .post(requests)
        .then();
  }

  @Test
  void aPropertyEditPreservesTheRestOfTheItem() {
    publishDirectly("web/limits.yaml", "min: 0\nmax: 1 # per user\n");
    requestProperty(ann, "{'key': 'max', 'value': '2'}").statusCode(201);
    as(ann)
        .get(requests + "/1")
        .then()
        .body("changes[0].content", equalTo("min: 0\nmax: 2 # per user\n"));
    requestProperty(ann, "{'key': 'min', 'delete': true}").statusCode(201);
    as(ann).get(requests + "/2").then().body("changes[0].content", equalTo("max: 1 # per user\n"));

    requestProperty(ann, "{'key': 'max'}").body("field", equalTo("changes[0].property"));
    requestProperty(ann, "{'value': '2'}").body("field", equalTo("changes[0].property.key"));
    requestProperty(ann, "{'key': 'max', 'value': '2'}, 'delete': true")
        .body("field", equalTo("changes[0]"));
    requestProperty(ann, "{'key': 'max', 'value': '2'}, 'base': 1")
        .body("code", equalTo("base-moved"));

    publishDirectly("web/limits.yaml?secret=true", "max: 7");
    requestProperty(ann, "{'key': 'max', 'value': '8'}").statusCode(403);
    requestProperty(admin, "{'key': 'max', 'value': '8'}").statusCode(201);
    as(admin).get(requests + "/3").then().body("changes[0].secret", equalTo(true));
    postAction(ann, requests + "/3", "publish").statusCode(200);
    assertEquals("max: 8", read("web/limits.yaml"));
  }

  private ValidatableResponse request(String query, String change) {
    return as(ann)
        .contentType(ContentType.JSON)
        .body(("{'changes': [{" + change + "}]}").replace('\'', '"'))
        .post(requests + query)
        .then();
  }

  @Test
  void theLinesOfSeveralPropertiesReferToTheOriginalText() {
    publishDirectly("web/limits.yaml", "a: 1\n---\nb: 1\n---\nb: 2\n");
    String change =
        "'item': 'web/limits.yaml', 'properties': [{'key': 'x.z', 'value': '1', 'line': 1},"
            + " {'key': 'b', 'value': '3', 'line': 5}]";
    request("", change).body("field", equalTo("changes[0].properties[0].line"));
    String named =
        "'item': 'web/limits.yaml', 'property': {'key': 'a', 'value': '2', 'document': '*'}";
    int base = request("?dryRun=true", named).statusCode(200).extract().path("steps[0].base");
    request("", change + ", 'base': " + base).statusCode(201);
    as(ann)
        .get(requests + "/1")
        .then()
        .body("changes[0].content", equalTo("a: 1\nx:\n  z: 1\n---\nb: 1\n---\nb: 3\n"));

    request("", change + ", 'delete': true").body("field", equalTo("changes[0].properties"));
    request("", "'item': 'web/limits.yaml', 'properties': []")
        .body("field", equalTo("changes[0].properties"));
    request("", "'item': 'web/limits.yaml', 'properties': [{'key': 'a'}]")
        .body("field", equalTo("changes[0].properties[0]"));
    publishDirectly("web/limits.yaml?secret=true", "a: 7");
    request("", named).statusCode(403);
  }

  @Test
  void propertiesEditTheContentOfANewItemInItsFormat() {
    String edit = ", 'properties': [{'key': 'db.pool', 'value': '2'}]";
    request("", "'item': 'web/new.yaml', 'content': ''" + edit).statusCode(201);
    request("", "'item': 'web/new.properties', 'content': ''" + edit).statusCode(201);
    as(ann).get(requests + "/1").then().body("changes[0].content", equalTo("db:\n  pool: 2\n"));
    as(ann).get(requests + "/2").then().body("changes[0].content", equalTo("db.pool=2\n"));
  }

  @Test
  void auditsDisablingReviews() {
    setReviewPolicy("{\"approvals\": 0}").statusCode(200);
    as(admin)
        .get(Http.API + "/audit?action=namespace&subject=" + namespace.substring(8))
        .then()
        .body("records[0].who", equalTo("admin"))
        .body("records[0].facts.approvals", equalTo("0"));
  }

  /** Even an administrator needs another reviewer. */
  @Test
  void rejectsSelfApproval() {
    String request = createRequest(admin, CHANGES);
    postAction(admin, request, "approve&version=1&author=somebody+else")
        .statusCode(409)
        .body("code", equalTo("own-change-request"));
  }

  @Test
  void creatingRequiresPublishPermissionOnEachItem() {
    as(ann)
        .contentType(ContentType.JSON)
        .body("{\"changes\": [{\"item\": \"db/url\", \"content\": \"x\"}]}")
        .post(requests)
        .then()
        .statusCode(403)
        .body("on", containsString("/configs/db/url"));
  }

  @Test
  void validatesContentOnCreation() {
    as(ann)
        .contentType(ContentType.JSON)
        .body("{\"changes\": [{\"item\": \"web/limits.yaml\", \"content\": \"a: [\"}]}")
        .post(requests)
        .then()
        .statusCode(422)
        .body("code", equalTo("invalid-content"))
        .body("detail", containsString("web/limits.yaml"));
  }

  @Test
  void reportsAndRebasesOutdatedRequest() {
    String request = createRequest(ann, CHANGES);
    setReviewPolicy("{\"approvals\": 0}").statusCode(200);
    as(admin).body("max: 7").put(namespace + "/configs/web/limits.yaml").then().statusCode(200);
    setReviewPolicy("{\"approvals\": 1}").statusCode(200);
    postAction(bob, request, "approve&version=1").statusCode(200);
    as(bob)
        .get(request)
        .then()
        .body("changes[0].moved", equalTo(true))
        .body("changes[0].unified", containsString("-max: 7\n"))
        .body("blocked", equalTo("base-moved"));
    postAction(ann, request, "publish").statusCode(409).body("code", equalTo("base-moved"));
    postAction(ann, request, "rebase").statusCode(409).body("allow", equalTo("overwrite"));
    postAction(ann, request, "rebase&allow=overwrite").statusCode(200);
    as(bob)
        .get(request)
        .then()
        .body("request.version", equalTo(2))
        .body("request.approvals", empty());
    postAction(bob, request, "approve&version=1")
        .statusCode(409)
        .body("code", equalTo("change-request-changed"));
    postAction(bob, request, "approve&version=2").statusCode(200);
    postAction(ann, request, "publish").statusCode(200);
    assertEquals("max: 2", read("web/limits.yaml"));
  }

  @Test
  void editCreatesVersionAndWithdrawalClosesRequest() {
    String request = createRequest(ann, CHANGES);
    as(ann)
        .contentType(ContentType.JSON)
        .body("{\"changes\": [{\"item\": \"web/bytes\", \"contentBase64\": \"/wA=\"}]}")
        .put(request)
        .then()
        .statusCode(200);
    as(ann)
        .get(request)
        .then()
        .body("request.version", equalTo(2))
        .body("changes.item", contains("web/bytes"))
        .body("changes[0].contentBase64", equalTo("/wA="))
        .body("changes[0].content", nullValue());
    as(ann).delete(request).then().statusCode(200);
    postAction(bob, request, "approve&version=2")
        .statusCode(409)
        .body("code", equalTo("change-request-ended"));
  }

  @Test
  void rejectsImportWhenReviewIsRequired() {
    byte[] zip = as(admin).get(namespace + "/export").asByteArray();
    as(admin)
        .contentType("application/zip")
        .body(zip)
        .post(namespace + "/import")
        .then()
        .statusCode(409)
        .body("code", equalTo("review-needed"));
  }
}
