package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ReviewComment;
import dev.muster.config.schema.Schemas;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests a change request from its creation to its publication or closing. */
class ChangeRequestsTest extends ChangeRequestFixture {

  @Test
  void publishesAllItemsInOneRevisionAfterApproval() {
    put(configs, "a/old", "1").join();
    put(configs, "a/kept/x", "1").join();
    setReviewPolicy(2);
    long number =
        createRequest(proposal("a/old", null), proposal("a/new", "2"), proposal("a/kept/x", "2"));
    assertRejected(ErrorCode.REVIEW_NEEDED, publish(number));
    approve(number, "bob");
    approve(number, "bob"); // A repeated approval counts once.
    assertRejected(ErrorCode.REVIEW_NEEDED, publish(number));
    approve(number, "carl");
    long before = store.local().revision();
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
    assertEquals(before + 1, store.local().revision());
    assertNull(read("a/old"));
    assertEquals("2", read("a/new"));
    assertEquals("2", read("a/kept/x"));
    Releases.Release release = Releases.find(store.local(), "n", "a/new", 1);
    assertNotNull(release);
    assertEquals(new Publication("ann", "more\nchange request " + number), release.publication());
    assertEquals("published", find(number).state());
    assertRejected(ErrorCode.CHANGE_REQUEST_ENDED, publish(number));
  }

  @Test
  void editorsCannotApprove() {
    setReviewPolicy(1);
    long number = createRequest(proposal("x", "1"));
    assertRejected(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 1, actor("ann"), "").join());
    approve(number, "bob");
    // Bob edits the request. Ann's changes may remain in it, so she still cannot approve.
    requests.revise("n", number, List.of(proposal("x", "2")), actor("bob"), ANN).join();
    assertRejected(ErrorCode.REVIEW_NEEDED, publish(number));
    assertRejected(
        ErrorCode.CHANGE_REQUEST_CHANGED, reviews.approve("n", number, 1, actor("eve"), "").join());
    assertRejected(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 2, actor("bob"), "").join());
    assertRejected(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 2, actor("ann"), "").join());
    approve(number, "eve");
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
    assertEquals("2", read("x"));
  }

  @Test
  void rebaseUpdatesBaseAndResetsApprovals() {
    put(configs, "x", "1").join();
    long number = createRequest(proposal("x", "3"), proposal("y", "1"));
    approve(number, "bob");
    put(configs, "x", "2").join();
    assertRejected(ErrorCode.BASE_MOVED, publish(number));
    requests.withInitiator(allowing(Harm.OVERWRITE)).rebase("n", number, actor("eve")).join();
    assertEquals(2, find(number).version());
    assertTrue(find(number).approvals().isEmpty());
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
    assertEquals("3", read("x"));
  }

  @Test
  void deletesEmptiedFolders() {
    put(configs, "a/b/1", "1").join();
    put(configs, "a/b/2", "1").join();
    put(configs, "c", "1").join();
    put(configs, "c/d", "1").join();
    long number =
        createRequest(
            proposal("a/b/1", null),
            proposal("a/b/2", null),
            proposal("a/b", "now an item"),
            proposal("c", null),
            proposal("c/d", null));
    WriteResult result = publish(number);
    assertInstanceOf(WriteResult.RequestUpdated.class, result, result::toString);
    assertEquals("now an item", read("a/b"));
    assertNull(store.local().tree().find(Path.of("/config/n/c")));
  }

  @Test
  void aWithdrawnRequestIsNeverPublished() {
    long number = createRequest(proposal("x", "1"));
    requests.withdraw("n", number, actor("ann")).join();
    assertRejected(ErrorCode.CHANGE_REQUEST_ENDED, publish(number));
    assertNull(read("x"));
  }

  @Test
  void validatesAgainstConcurrentlyAddedSchema() {
    long number = createRequest(proposal("x.json", "{\"port\":99999}"));
    concurrentWrites.add(() ->
        new SchemaWriter(store)
            .put(
                "n",
                "x.json",
                Schemas.Scope.ITEM,
                Bytes.utf8("{\"properties\":{\"port\":{\"maximum\":65535}}}"),
                false,
                NONE)
            .join());
    assertRejected(
        ErrorCode.SCHEMA_VIOLATION,
        new ChangeRequests(interleaving).publish("n", number, actor("ann"), null).join());
  }

  @Test
  void appliesQuotaToWholeRequest() {
    NamespaceQuota.Update quota = new NamespaceQuota.Update(3L, null);
    namespaces
        .put("n", new Namespaces.NamespaceUpdate("", Retention.Update.NONE, null, quota), NONE)
        .join();
    put(configs, "x", "1").join();
    assertRejected(
        ErrorCode.NAMESPACE_FULL,
        publish(createRequest(proposal("a", "1"), proposal("b", "1"), proposal("c", "1"))));
    long number = createRequest(proposal("a", "1"), proposal("b", "1"));
    concurrentWrites.add(() -> put(configs, "y", "1").join());
    assertRejected(
        ErrorCode.NAMESPACE_FULL,
        new ChangeRequests(interleaving).publish("n", number, actor("ann"), null).join());
  }

  /** Another user replaces the contents while the approved version is being published. */
  @Test
  void concurrentEditBlocksPublication() {
    setReviewPolicy(1);
    long number = createRequest(proposal("x", "good"));
    approve(number, "bob");
    concurrentWrites.add(() ->
        requests.revise("n", number, List.of(proposal("x", "bad")), actor("eve"), ANN).join());
    assertRejected(
        ErrorCode.REVIEW_NEEDED,
        new ChangeRequests(interleaving).publish("n", number, actor("ann"), null).join());
    assertNull(read("x"));
  }

  @Test
  void aRejectionClosesTheRequestAndKeepsItsStoredForm() {
    long number = createRequest(proposal("x", "1"));
    requests.schedule("n", number, System.currentTimeMillis() + HOUR, actor("ann")).join();
    assertRejected(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.reject("n", number, 1, actor("ann"), "no").join());
    assertRejected(
        ErrorCode.CHANGE_REQUEST_CHANGED,
        reviews.reject("n", number, 2, actor("bob"), "no").join());
    reviews.reject("n", number, 1, actor("bob"), "no").join();
    ChangeRequest rejected = find(number);
    assertEquals("rejected", rejected.state());
    assertEquals("withdrawn", rejected.node().attributes().get("ended"));
    assertEquals(0, rejected.scheduledAtMillis());
    assertEquals(List.of("x"), List.copyOf(rejected.node().children().keySet()));
    assertNull(rejected.items().get(0).content());
  }

  @Test
  void anOutdatedRequestNamesTheCommandThatRebasesIt() {
    createRequest(proposal("y", "1"));
    long number = createRequest(proposal("x", "1"));
    put(configs, "x", "2").join();
    var refusal = (WriteResult.Rejected) requests.publish("n", number, actor("ann"), null).join();
    assertEquals(ErrorCode.BASE_MOVED, refusal.code());
    assertTrue(refusal.detail().contains("'muster -n n request rebase 2'"), refusal::detail);
  }

  @Test
  void aReviewerStopsAPublicationInFlight() {
    setReviewPolicy(1);
    long number = createRequest(proposal("x", "1"));
    ChangeRequests racing = new ChangeRequests(interleaving);
    approve(number, "bob");
    concurrentWrites.add(() -> reviews.unapprove("n", number, actor("bob"), "").join());
    assertRejected(ErrorCode.REVIEW_NEEDED, racing.publish("n", number, actor("ann"), null).join());
    approve(number, "bob");
    concurrentWrites.add(() -> reviews.reject("n", number, 1, actor("eve"), "no").join());
    assertRejected(
        ErrorCode.CHANGE_REQUEST_ENDED, racing.publish("n", number, actor("ann"), null).join());
    assertNull(read("x"));
  }

  @Test
  void concurrentCommentsSurviveEditsAndPublication() {
    long number = createRequest(proposal("x", "1"));
    concurrentWrites.add(() -> reviews.comment("n", number, actor("bob"), "two\nlines").join());
    new ChangeReviews(new ChangeRequests(interleaving))
        .comment("n", number, actor("eve"), "größer")
        .join();
    requests.revise("n", number, List.of(proposal("x", "2")), actor("ann"), ANN).join();
    reviews.approve("n", number, 2, actor("bob"), "fine").join();
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
    assertEquals(
        List.of("bob 1 two\nlines", "eve 1 größer", "bob 2 fine"),
        find(number).comments().stream()
            .map(each -> each.by() + " " + each.version() + " " + each.message())
            .toList());
  }

  @Test
  void theCommentLimitDoesNotBlockReviewers() {
    long number = createRequest(proposal("x", "1"));
    approve(number, "bob");
    String half = "x".repeat(ReviewComment.TOTAL_BYTES_MAX / 2);
    reviews.comment("n", number, actor("ann"), half).join();
    CompletableFuture<WriteResult> tooMuch = reviews.comment("n", number, actor("ann"), half);
    assertInstanceOf(
        LimitExceededException.class,
        assertThrows(CompletionException.class, tooMuch::join).getCause());
    reviews.unapprove("n", number, actor("bob"), half).join();
    assertEquals(Map.of(), find(number).approvals());
    reviews.reject("n", number, 1, actor("bob"), half).join();
    assertEquals(
        List.of("comment", "reject"),
        find(number).comments().stream().map(ReviewComment::action).toList());
  }

  @Test
  void aRepeatedCreationReturnsTheOpenRequest() {
    Proposal x = proposal("x", "1");
    assertEquals(1, createRequest(x));
    assertEquals(1, createRequest(x));

    // Another content, item, author, message or base is another request.
    assertEquals(2, createRequest(proposal("x", "2")));
    assertEquals(3, createRequest(x, proposal("y", "1")));
    requests.create("n", List.of(x), "bob", ANN).join();
    requests.create("n", List.of(x), "ann", new Publication("ann", "other")).join();
    put(configs, "x", "0").join();
    assertEquals(6, createRequest(x));

    requests.withdraw("n", 6, actor("ann")).join();
    assertEquals(7, createRequest(x));
  }

  @Test
  void evictsOldestClosedRequestsWithoutReusingNumbers() {
    long first = createRequest(proposal("x", "1"));
    publish(first);
    for (int i = 0; i < ConfigLimits.RETAINED_REQUESTS_MAX; i++) {
      requests.withdraw("n", createRequest(proposal("y", "1")), actor("ann")).join();
    }
    assertNull(ChangeRequest.find(store.local(), "n", first));
    assertEquals(ConfigLimits.RETAINED_REQUESTS_MAX + 2L, createRequest(proposal("y", "1")));
  }
}
