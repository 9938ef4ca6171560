package dev.muster.config.change.request;

import static dev.muster.format.parse.Documents.NO_LINE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.InterleavingStore;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.Freeze;
import dev.muster.config.review.ReviewComment;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeRequestsTest {
  private static final Precondition NONE = new Precondition.None();
  private static final Publication ANN = new Publication("ann", "more");
  private static final long HOUR = 3_600_000;

  private final LocalStore store = new LocalStore();
  private final Deque<Runnable> concurrentWrites = new ArrayDeque<>();
  private final ReplicatedStore interleaving = InterleavingStore.wrap(store, concurrentWrites);

  private final Namespaces namespaces = new Namespaces(store);
  private final ItemWriter configs = new ItemWriter(store);
  private final RolloutWriter rollouts = new RolloutWriter(store);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final ChangeReviews reviews = new ChangeReviews(requests);

  @BeforeEach
  void createNamespace() {
    namespaces.put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void setReviewPolicy(int approvals, Freeze... freezes) {
    ChangeRule.Update rule = new ChangeRule.Update(approvals, List.of(freezes));
    WriteResult result =
        namespaces
            .put(
                "n",
                new Namespaces.NamespaceUpdate(
                    "", Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null),
                NONE)
            .join();
    assertInstanceOf(WriteResult.Written.class, result);
  }

  private static Freeze currentFreeze() {
    long now = System.currentTimeMillis();
    return new Freeze(now - HOUR, now + HOUR, "the year's end");
  }

  private static Actor actor(String name) {
    return new Actor(name, any -> {});
  }

  private static Content content(String text) {
    return new Content("text/plain", Bytes.utf8(text));
  }

  private static Proposal proposal(String item, @Nullable String text) {
    return new Proposal(item, text == null ? null : content(text), MetadataChange.NONE, null, null);
  }

  private static CompletableFuture<WriteResult> put(ItemWriter writer, String item, String text) {
    return writer.put("n", item, content(text), MetadataChange.NONE, ANN, NONE);
  }

  private long createRequest(Proposal... proposals) {
    WriteResult created = requests.create("n", List.of(proposals), "ann", ANN).join();
    return assertInstanceOf(WriteResult.RequestUpdated.class, created, created::toString).number();
  }

  private WriteResult publish(long number) {
    return requests.publish("n", number, actor("ann"), null).join();
  }

  private void approve(long number, String... reviewers) {
    for (String each : reviewers) {
      ChangeRequest request = find(number);
      WriteResult result = reviews.approve("n", number, request.version(), actor(each), "").join();
      assertInstanceOf(WriteResult.RequestUpdated.class, result, result::toString);
    }
  }

  private ChangeRequest find(long number) {
    ChangeRequest request = ChangeRequest.find(store.local(), "n", number);
    assertNotNull(request);
    return request;
  }

  private @Nullable String read(String item) {
    Node node = Configs.find(store.local(), "n", item);
    return node == null ? null : node.data().utf8();
  }

  private static void assertRejected(ErrorCode code, WriteResult result) {
    WriteResult.Rejected rejected =
        assertInstanceOf(WriteResult.Rejected.class, result, result::toString);
    assertEquals(code, rejected.code(), rejected::detail);
  }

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
    requests.rebase("n", number, actor("eve")).join();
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
    concurrentWrites.add(
        () ->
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

  /** Returns every kind of direct write that changes what clients receive, by name. */
  private Map<String, Supplier<CompletableFuture<WriteResult>>> directWrites(
      ReplicatedStore target) {
    ItemWriter writer = new ItemWriter(target);
    RolloutWriter rolloutWriter = new RolloutWriter(target);
    Audience all = new Audience(100, Selector.all(), new TreeSet<>(), List.of());
    Map<String, Supplier<CompletableFuture<WriteResult>>> writes = new LinkedHashMap<>();
    writes.put("put", () -> put(writer, "x.json", "{\"a\":2}"));
    writes.put("create", () -> put(writer, "new", "1"));
    writes.put(
        "patch",
        () ->
            writer.patch(
                "n",
                "x.json",
                "{\"a\":9}".getBytes(java.nio.charset.StandardCharsets.UTF_8),
                NO_LINE,
                ANN,
                NONE));
    writes.put("property", () -> writer.setProperty("n", "x.json", "a", "3", NO_LINE, ANN, NONE));
    writes.put("removal", () -> writer.removeProperty("n", "x.json", "a", NO_LINE, ANN, NONE));
    writes.put("rollback", () -> writer.rollback("n", "x.json", 1, ANN, NONE));
    writes.put(
        "metadata",
        () ->
            writer.setMetadata(
                "n",
                "x.json",
                new ItemMetadata("eve", "", new java.util.TreeMap<>(), false),
                ANN,
                NONE));
    writes.put("deletion", () -> writer.delete("n", "x.json", ANN, NONE));
    writes.put(
        "rollout", () -> rolloutWriter.put("n", "x.json", content("{}"), plan(all), 0, ANN, NONE));
    writes.put(
        "wider rollout", () -> rolloutWriter.updatePlan("n", "rolled", any -> plan(all), NONE));
    writes.put("promotion", () -> rolloutWriter.promote("n", "rolled", ANN, NONE));
    writes.put("namespace", () -> new Namespaces(target).delete("n", true, NONE));
    return writes;
  }

  private static RolloutPlan plan(Audience audience) {
    return RolloutPlan.of(audience, RolloutSteps.NONE, 0);
  }

  private void createItemsAndRollout() {
    put(configs, "x.json", "{\"a\":0}").join();
    put(configs, "x.json", "{\"a\":1}").join();
    put(configs, "rolled", "1").join();
    Audience few = new Audience(1, Selector.all(), new TreeSet<>(), List.of());
    assertInstanceOf(
        WriteResult.Written.class,
        rollouts.put("n", "rolled", content("2"), plan(few), 0, ANN, NONE).join());
  }

  private long servedRevision() {
    return Math.max(
        store.local().tree().subtreeRevision(NamespaceNodes.configs("n")),
        store.local().tree().subtreeRevision(Rollouts.path("n")));
  }

  @Test
  void rejectsDirectWritesWhenReviewIsRequired() {
    createItemsAndRollout();
    setReviewPolicy(1);
    assertInstanceOf(
        WriteResult.Written.class,
        rollouts
            .updatePlan(
                "n", "rolled", plan -> plan.withStatus(RolloutPlan.RolloutStatus.PAUSED, ""), NONE)
            .join(),
        "pausing needs no review");
    long servedRevision = servedRevision();
    directWrites(store)
        .forEach(
            (name, write) -> {
              assertRejected(ErrorCode.REVIEW_NEEDED, write.get().join());
              assertEquals(servedRevision, servedRevision(), name);
            });
    assertInstanceOf(WriteResult.Deleted.class, rollouts.abort("n", "rolled", NONE).join());
  }

  /** The review policy is reported before "not empty", whose advice to use force would not help. */
  @Test
  void reviewPolicyBlocksNamespaceDeletionEvenWithForce() {
    createItemsAndRollout();
    setReviewPolicy(1);
    for (boolean force : new boolean[] {false, true}) {
      assertRejected(ErrorCode.REVIEW_NEEDED, namespaces.delete("n", force, NONE).join());
    }
    setReviewPolicy(0);
    assertRejected(ErrorCode.NAMESPACE_NOT_EMPTY, namespaces.delete("n", false, NONE).join());
    assertInstanceOf(WriteResult.Deleted.class, namespaces.delete("n", true, NONE).join());
  }

  /** Each write is planned before the review policy is set, and submitted afterwards. */
  @Test
  void newReviewPolicyRejectsWritesInFlight() {
    createItemsAndRollout();
    List<String> names = new ArrayList<>(directWrites(interleaving).keySet());
    for (Freeze[] freezes : new Freeze[][] {{}, {currentFreeze()}}) {
      for (String name : names) {
        setReviewPolicy(0);
        long servedRevision = servedRevision();
        concurrentWrites.add(() -> setReviewPolicy(freezes.length == 0 ? 1 : 0, freezes));
        WriteResult result = directWrites(interleaving).get(name).get().join();
        assertTrue(concurrentWrites.isEmpty(), name);
        assertRejected(freezes.length == 0 ? ErrorCode.REVIEW_NEEDED : ErrorCode.FROZEN, result);
        assertEquals(servedRevision, servedRevision(), name);
      }
    }
  }

  @Test
  void checksRequiredApprovalsAtCommit() {
    setReviewPolicy(1);
    long number = createRequest(proposal("x", "1"));
    approve(number, "bob");
    concurrentWrites.add(() -> setReviewPolicy(2));
    assertRejected(
        ErrorCode.REVIEW_NEEDED,
        new ChangeRequests(interleaving).publish("n", number, actor("ann"), null).join());
    assertNull(read("x"));
  }

  /** Another user replaces the contents while the approved version is being published. */
  @Test
  void concurrentEditBlocksPublication() {
    setReviewPolicy(1);
    long number = createRequest(proposal("x", "good"));
    approve(number, "bob");
    concurrentWrites.add(
        () ->
            requests.revise("n", number, List.of(proposal("x", "bad")), actor("eve"), ANN).join());
    assertRejected(
        ErrorCode.REVIEW_NEEDED,
        new ChangeRequests(interleaving).publish("n", number, actor("ann"), null).join());
    assertNull(read("x"));
  }

  @Test
  void freezeAllowsOnlyForcedPublication() {
    setReviewPolicy(1, currentFreeze());
    long number = createRequest(proposal("x", "1"));
    approve(number, "bob");
    assertRejected(ErrorCode.FROZEN, publish(number));
    var auditEvent =
        new dev.muster.audit.AuditedOperation("change-request.force", "n", "ann", "", "", Map.of());
    long other = createRequest(proposal("y", "1"));
    assertRejected(
        ErrorCode.REVIEW_NEEDED, requests.publish("n", other, actor("ann"), auditEvent).join());
    assertInstanceOf(
        WriteResult.RequestUpdated.class,
        requests.publish("n", number, actor("ann"), auditEvent).join());
    assertEquals("1", read("x"));
  }

  @Test
  void freezeAllowsHaltingARollout() {
    createItemsAndRollout();
    setReviewPolicy(1, currentFreeze());
    WriteResult halted =
        rollouts
            .updatePlan(
                "n",
                "rolled",
                plan -> plan.withStatus(RolloutPlan.RolloutStatus.HALTED, "bad"),
                NONE)
            .join();
    assertInstanceOf(WriteResult.Written.class, halted, halted::toString);
  }

  @Test
  void encryptsRequestedSecretAndKeepsItSecret() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    ChangeRequests writer = new ChangeRequests(store, secrets);
    Proposal proposal =
        new Proposal(
            "x", content("hunter2"), new MetadataChange(null, null, null, true), null, null);
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.create("n", List.of(proposal), "ann", ANN).join());
    Content requested = find(1).items().get(0).content();
    assertNotNull(requested);
    assertTrue(requested.isEncrypted());
    WriteResult result = writer.publish("n", 1, actor("ann"), null).join();
    assertInstanceOf(WriteResult.RequestUpdated.class, result, result::toString);
    Node item = Configs.find(store.local(), "n", "x");
    assertNotNull(item);
    assertTrue(Content.of(item).isEncrypted());
    assertEquals("hunter2", secrets.decrypt(store.local(), "n", "x", item.data()).utf8());
    // A request that does not mention the secret flag keeps the item secret.
    writer.create("n", List.of(proposal("x", "hunter3")), "ann", ANN).join();
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.publish("n", 2, actor("ann"), null).join());
    Node next = Configs.find(store.local(), "n", "x");
    assertNotNull(next);
    assertEquals("hunter3", secrets.decrypt(store.local(), "n", "x", next.data()).utf8());
  }

  @Test
  void theFirstSecretsOfANamespaceShareOneNewDataKey() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    List<Proposal> both =
        List.of(
            new Proposal("x", content("x"), secret, null, null),
            new Proposal("y", content("y"), secret, null, null));
    new ChangeRequests(store, secrets).create("n", both, "ann", ANN).join();
    assertEquals(
        List.of("x", "y"),
        find(1).items().stream()
            .map(
                item ->
                    secrets.decrypt(store.local(), "n", item.name(), item.content().data()).utf8())
            .toList());
  }

  @Test
  void rebasingEncryptsContentWhoseItemBecameSecret() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    ChangeRequests writer = new ChangeRequests(store, secrets);
    put(configs, "canary", "old").join();
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);
    long number =
        createRequest(
            proposal("x", "clear"),
            proposal("deleted", "clear"),
            new Proposal("canary", content("clear"), MetadataChange.NONE, null, plan));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    for (String item : List.of("x", "deleted", "canary")) {
      new ItemWriter(store, secrets).put("n", item, content("hunter2"), secret, ANN, NONE).join();
    }
    configs.delete("n", "deleted", ANN, NONE).join();
    find(number)
        .items()
        .forEach(item -> assertTrue(item.isOutdated(store.local(), "n"), item.name()));
    assertRejected(ErrorCode.BASE_MOVED, publish(number));

    writer.rebase("n", number, actor("ann")).join();
    find(number).items().forEach(item -> assertTrue(item.content().isEncrypted(), item.name()));
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.publish("n", number, actor("ann"), null).join());
    for (String item : List.of("x", "deleted")) {
      Bytes stored = Configs.find(store.local(), "n", item).data();
      assertEquals("clear", secrets.decrypt(store.local(), "n", item, stored).utf8());
    }
    assertNotNull(Rollouts.find(store.local(), "n", "canary"));
  }

  @Test
  void aRejectedRequestIsStoredAsWithdrawnForOlderMembers() {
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
