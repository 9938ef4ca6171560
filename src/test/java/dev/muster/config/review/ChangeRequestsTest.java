package dev.muster.config.review;

import static dev.muster.format.parse.Documents.NO_LINE;
import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.OvertakenStore;
import dev.muster.config.Quota;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.review.ChangeRequests.Proposal;
import dev.muster.config.review.ChangeRule.Freeze;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.RolloutWriter;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Keys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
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
  private final Deque<Runnable> inBetween = new ArrayDeque<>();
  private final ReplicatedStore slow = OvertakenStore.over(store, inBetween);

  private final Namespaces namespaces = new Namespaces(store);
  private final ItemWriter configs = new ItemWriter(store);
  private final RolloutWriter rollouts = new RolloutWriter(store);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final ChangeReviews reviews = new ChangeReviews(requests);

  @BeforeEach
  void namespace() {
    namespaces.put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void demand(int approvals, Freeze... freezes) {
    ChangeRule.Update rule = new ChangeRule.Update(approvals, List.of(freezes));
    Outcome done =
        namespaces
            .put(
                "n",
                new Namespaces.Wish("", Retention.Update.NONE, null, Quota.Wish.NONE, rule, null),
                NONE)
            .join();
    assertInstanceOf(Outcome.Written.class, done);
  }

  private static Freeze now() {
    long now = System.currentTimeMillis();
    return new Freeze(now - HOUR, now + HOUR, "the year's end");
  }

  private static Actor by(String name) {
    return new Actor(name, any -> {});
  }

  private static Content content(String text) {
    return new Content("text/plain", Bytes.utf8(text));
  }

  private static Proposal to(String item, @Nullable String text) {
    return new Proposal(item, text == null ? null : content(text), MetadataChange.NONE, null, null);
  }

  private static CompletableFuture<Outcome> put(ItemWriter by, String item, String text) {
    return by.put("n", item, content(text), MetadataChange.NONE, ANN, NONE);
  }

  private long make(Proposal... wishes) {
    Outcome made = requests.create("n", List.of(wishes), "ann", ANN).join();
    return assertInstanceOf(Outcome.Requested.class, made, made::toString).number();
  }

  private Outcome publish(long number) {
    return requests.publish("n", number, by("ann"), null).join();
  }

  private void approve(long number, String... who) {
    for (String each : who) {
      ChangeRequest request = find(number);
      Outcome done = reviews.approve("n", number, request.version(), by(each), "").join();
      assertInstanceOf(Outcome.Requested.class, done, done::toString);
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

  private static void assertRefused(ErrorCode reason, Outcome outcome) {
    Outcome.Refused refused = assertInstanceOf(Outcome.Refused.class, outcome, outcome::toString);
    assertEquals(reason, refused.code(), refused::detail);
  }

  @Test
  void severalItemsChangeInOneRevisionOnceOthersHaveApproved() {
    put(configs, "a/old", "1").join();
    put(configs, "a/kept/x", "1").join();
    demand(2);
    long number = make(to("a/old", null), to("a/new", "2"), to("a/kept/x", "2"));
    assertRefused(ErrorCode.REVIEW_NEEDED, publish(number));
    approve(number, "bob");
    approve(number, "bob"); // A repeated approval counts once.
    assertRefused(ErrorCode.REVIEW_NEEDED, publish(number));
    approve(number, "carl");
    long before = store.local().revision();
    assertInstanceOf(Outcome.Requested.class, publish(number));
    assertEquals(before + 1, store.local().revision());
    assertNull(read("a/old"));
    assertEquals("2", read("a/new"));
    assertEquals("2", read("a/kept/x"));
    Releases.Release release = Releases.find(store.local(), "n", "a/new", 1);
    assertNotNull(release);
    assertEquals(new Publication("ann", "more\nchange request " + number), release.publication());
    assertEquals("published", find(number).state());
    assertRefused(ErrorCode.CHANGE_REQUEST_ENDED, publish(number));
  }

  @Test
  void whoHasMadeOneOfItsVersionsDoesNotApproveIt() {
    demand(1);
    long number = make(to("x", "1"));
    assertRefused(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 1, by("ann"), "").join());
    approve(number, "bob");
    // Bob edits the request. Ann's changes may remain in it, so she still cannot approve.
    requests.revise("n", number, List.of(to("x", "2")), by("bob"), ANN).join();
    assertRefused(ErrorCode.REVIEW_NEEDED, publish(number));
    assertRefused(
        ErrorCode.CHANGE_REQUEST_CHANGED, reviews.approve("n", number, 1, by("eve"), "").join());
    assertRefused(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 2, by("bob"), "").join());
    assertRefused(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.approve("n", number, 2, by("ann"), "").join());
    approve(number, "eve");
    assertInstanceOf(Outcome.Requested.class, publish(number));
    assertEquals("2", read("x"));
  }

  @Test
  void aRequestWhoseBaseHasMovedIsRebasedAndApprovedAgain() {
    put(configs, "x", "1").join();
    long number = make(to("x", "3"), to("y", "1"));
    approve(number, "bob");
    put(configs, "x", "2").join();
    assertRefused(ErrorCode.BASE_MOVED, publish(number));
    requests.rebase("n", number, by("eve")).join();
    assertEquals(2, find(number).version());
    assertTrue(find(number).approvals().isEmpty());
    assertInstanceOf(Outcome.Requested.class, publish(number));
    assertEquals("3", read("x"));
  }

  @Test
  void foldersComeAndGoWithWhatIsInThem() {
    put(configs, "a/b/1", "1").join();
    put(configs, "a/b/2", "1").join();
    put(configs, "c", "1").join();
    put(configs, "c/d", "1").join();
    long number =
        make(
            to("a/b/1", null),
            to("a/b/2", null),
            to("a/b", "now an item"),
            to("c", null),
            to("c/d", null));
    Outcome done = publish(number);
    assertInstanceOf(Outcome.Requested.class, done, done::toString);
    assertEquals("now an item", read("a/b"));
    assertNull(store.local().tree().find(Path.of("/config/n/c")));
  }

  @Test
  void aWithdrawnRequestIsNeverPublished() {
    long number = make(to("x", "1"));
    requests.withdraw("n", number, by("ann")).join();
    assertRefused(ErrorCode.CHANGE_REQUEST_ENDED, publish(number));
    assertNull(read("x"));
  }

  @Test
  void aSchemaThatHasComeMeanwhileIsHeeded() {
    long number = make(to("x.json", "{\"port\":99999}"));
    inBetween.add(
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
    assertRefused(
        ErrorCode.SCHEMA_VIOLATION,
        new ChangeRequests(slow).publish("n", number, by("ann"), null).join());
  }

  @Test
  void aQuotaHoldsForAllOfARequestTogether() {
    Quota.Wish quota = new Quota.Wish(3L, null);
    namespaces.put("n", new Namespaces.Wish("", Retention.Update.NONE, null, quota), NONE).join();
    put(configs, "x", "1").join();
    assertRefused(
        ErrorCode.NAMESPACE_FULL, publish(make(to("a", "1"), to("b", "1"), to("c", "1"))));
    long number = make(to("a", "1"), to("b", "1"));
    inBetween.add(() -> put(configs, "y", "1").join());
    assertRefused(
        ErrorCode.NAMESPACE_FULL,
        new ChangeRequests(slow).publish("n", number, by("ann"), null).join());
  }

  /** Returns every kind of direct write that changes what clients receive, by name. */
  private Map<String, Supplier<CompletableFuture<Outcome>>> ways(ReplicatedStore by) {
    ItemWriter some = new ItemWriter(by);
    RolloutWriter others = new RolloutWriter(by);
    Audience all = new Audience(100, Selector.all(), new TreeSet<>(), List.of());
    Map<String, Supplier<CompletableFuture<Outcome>>> ways = new LinkedHashMap<>();
    ways.put("put", () -> put(some, "x.json", "{\"a\":2}"));
    ways.put("create", () -> put(some, "new", "1"));
    ways.put(
        "patch",
        () ->
            some.patch(
                "n",
                "x.json",
                "{\"a\":9}".getBytes(java.nio.charset.StandardCharsets.UTF_8),
                NO_LINE,
                ANN,
                NONE));
    ways.put("property", () -> some.setProperty("n", "x.json", "a", "3", NO_LINE, ANN, NONE));
    ways.put("removal", () -> some.removeProperty("n", "x.json", "a", NO_LINE, ANN, NONE));
    ways.put("rollback", () -> some.rollback("n", "x.json", 1, ANN, NONE));
    ways.put(
        "metadata",
        () ->
            some.describe(
                "n",
                "x.json",
                new ItemMetadata("eve", "", new java.util.TreeMap<>(), false),
                ANN,
                NONE));
    ways.put("deletion", () -> some.delete("n", "x.json", ANN, NONE));
    ways.put("rollout", () -> others.put("n", "x.json", content("{}"), plan(all), 0, ANN, NONE));
    ways.put("wider rollout", () -> others.change("n", "rolled", any -> plan(all), NONE));
    ways.put("promotion", () -> others.promote("n", "rolled", ANN, NONE));
    ways.put("namespace", () -> new Namespaces(by).delete("n", true, NONE));
    return ways;
  }

  private static RolloutPlan plan(Audience audience) {
    return RolloutPlan.of(audience, RolloutSteps.NONE, 0);
  }

  private void prepare() {
    put(configs, "x.json", "{\"a\":0}").join();
    put(configs, "x.json", "{\"a\":1}").join();
    put(configs, "rolled", "1").join();
    Audience few = new Audience(1, Selector.all(), new TreeSet<>(), List.of());
    assertInstanceOf(
        Outcome.Written.class,
        rollouts.put("n", "rolled", content("2"), plan(few), 0, ANN, NONE).join());
  }

  private long given() {
    return Math.max(
        store.local().tree().subtreeRevision(NamespaceNodes.configs("n")),
        store.local().tree().subtreeRevision(Rollouts.of("n")));
  }

  @Test
  void nothingChangesWithoutReviewWhereItIsDemanded() {
    prepare();
    demand(1);
    assertInstanceOf(
        Outcome.Written.class,
        rollouts.change("n", "rolled", plan -> plan.at(RolloutPlan.Pace.PAUSED, ""), NONE).join(),
        "pausing needs no review");
    long given = given();
    ways(store)
        .forEach(
            (name, way) -> {
              assertRefused(ErrorCode.REVIEW_NEEDED, way.get().join());
              assertEquals(given, given(), name);
            });
    assertInstanceOf(Outcome.Deleted.class, rollouts.drop("n", "rolled", NONE).join());
  }

  /** The rule is reported first, because suggesting force would not help. */
  @Test
  void aNamespaceIsDeletedOnlyAfterItsRuleForcedOrNot() {
    prepare();
    demand(1);
    for (boolean force : new boolean[] {false, true}) {
      assertRefused(ErrorCode.REVIEW_NEEDED, namespaces.delete("n", force, NONE).join());
    }
    demand(0);
    assertRefused(ErrorCode.NAMESPACE_NOT_EMPTY, namespaces.delete("n", false, NONE).join());
    assertInstanceOf(Outcome.Deleted.class, namespaces.delete("n", true, NONE).join());
  }

  /** Each write is planned before the rule is set, and submitted afterwards. */
  @Test
  void nothingThatWasUnderWaySlipsPastARuleThatIsNew() {
    prepare();
    List<String> names = new ArrayList<>(ways(slow).keySet());
    for (Freeze[] freezes : new Freeze[][] {{}, {now()}}) {
      for (String name : names) {
        demand(0);
        long given = given();
        inBetween.add(() -> demand(freezes.length == 0 ? 1 : 0, freezes));
        Outcome outcome = ways(slow).get(name).get().join();
        assertTrue(inBetween.isEmpty(), name);
        assertRefused(freezes.length == 0 ? ErrorCode.REVIEW_NEEDED : ErrorCode.FROZEN, outcome);
        assertEquals(given, given(), name);
      }
    }
  }

  @Test
  void aRequestNeedsAsManyApprovalsAsAreDemandedWhenItIsPublished() {
    demand(1);
    long number = make(to("x", "1"));
    approve(number, "bob");
    inBetween.add(() -> demand(2));
    assertRefused(
        ErrorCode.REVIEW_NEEDED,
        new ChangeRequests(slow).publish("n", number, by("ann"), null).join());
    assertNull(read("x"));
  }

  /** Another user replaces the contents while the approved version is being published. */
  @Test
  void whatIsPublishedIsWhatWasApproved() {
    demand(1);
    long number = make(to("x", "good"));
    approve(number, "bob");
    inBetween.add(
        () -> requests.revise("n", number, List.of(to("x", "bad")), by("eve"), ANN).join());
    assertRefused(
        ErrorCode.REVIEW_NEEDED,
        new ChangeRequests(slow).publish("n", number, by("ann"), null).join());
    assertNull(read("x"));
  }

  @Test
  void inAFrozenNamespaceOnlyForcePublishes() {
    demand(1, now());
    long number = make(to("x", "1"));
    approve(number, "bob");
    assertRefused(ErrorCode.FROZEN, publish(number));
    var act = new dev.muster.audit.Act("change-request.force", "n", "ann", "", "", Map.of());
    long other = make(to("y", "1"));
    assertRefused(ErrorCode.REVIEW_NEEDED, requests.publish("n", other, by("ann"), act).join());
    assertInstanceOf(Outcome.Requested.class, requests.publish("n", number, by("ann"), act).join());
    assertEquals("1", read("x"));
  }

  @Test
  void aBadRolloutIsHaltedAlsoInAFrozenNamespace() {
    prepare();
    demand(1, now());
    Outcome halted =
        rollouts
            .change("n", "rolled", plan -> plan.at(RolloutPlan.Pace.HALTED, "bad"), NONE)
            .join();
    assertInstanceOf(Outcome.Written.class, halted, halted::toString);
  }

  @Test
  void aSecretIsSealedAsSoonAsItIsRequestedAndStaysOne() {
    Secrets secrets = new Secrets(Keys.of("a"));
    ChangeRequests some = new ChangeRequests(store, secrets);
    Proposal wish =
        new Proposal(
            "x", content("hunter2"), new MetadataChange(null, null, null, true), null, null);
    assertInstanceOf(Outcome.Requested.class, some.create("n", List.of(wish), "ann", ANN).join());
    Content requested = find(1).items().get(0).content();
    assertNotNull(requested);
    assertTrue(requested.isSealed());
    Outcome done = some.publish("n", 1, by("ann"), null).join();
    assertInstanceOf(Outcome.Requested.class, done, done::toString);
    Node item = Configs.find(store.local(), "n", "x");
    assertNotNull(item);
    assertTrue(Content.of(item).isSealed());
    assertEquals("hunter2", secrets.open(store.local(), "n", "x", item.data()).utf8());
    // A request that does not mention the secret flag keeps the item secret.
    some.create("n", List.of(to("x", "hunter3")), "ann", ANN).join();
    assertInstanceOf(Outcome.Requested.class, some.publish("n", 2, by("ann"), null).join());
    Node next = Configs.find(store.local(), "n", "x");
    assertNotNull(next);
    assertEquals("hunter3", secrets.open(store.local(), "n", "x", next.data()).utf8());
  }

  @Test
  void theFirstSecretsOfANamespaceShareOneNewDataKey() {
    Secrets secrets = new Secrets(Keys.of("a"));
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
                item -> secrets.open(store.local(), "n", item.name(), item.content().data()).utf8())
            .toList());
  }

  @Test
  void rebasingEncryptsContentWhoseItemBecameSecret() {
    Secrets secrets = new Secrets(Keys.of("a"));
    ChangeRequests some = new ChangeRequests(store, secrets);
    put(configs, "canary", "old").join();
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);
    long number =
        make(
            to("x", "clear"),
            to("deleted", "clear"),
            new Proposal("canary", content("clear"), MetadataChange.NONE, null, plan));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    for (String item : List.of("x", "deleted", "canary")) {
      new ItemWriter(store, secrets).put("n", item, content("hunter2"), secret, ANN, NONE).join();
    }
    configs.delete("n", "deleted", ANN, NONE).join();
    find(number).items().forEach(item -> assertTrue(item.moved(store.local(), "n"), item.name()));
    assertRefused(ErrorCode.BASE_MOVED, publish(number));

    some.rebase("n", number, by("ann")).join();
    find(number).items().forEach(item -> assertTrue(item.content().isSealed(), item.name()));
    assertInstanceOf(Outcome.Requested.class, some.publish("n", number, by("ann"), null).join());
    for (String item : List.of("x", "deleted")) {
      Bytes stored = Configs.find(store.local(), "n", item).data();
      assertEquals("clear", secrets.open(store.local(), "n", item, stored).utf8());
    }
    assertNotNull(Rollouts.find(store.local(), "n", "canary"));
  }

  @Test
  void aRejectedRequestIsStoredAsWithdrawnForOlderMembers() {
    long number = make(to("x", "1"));
    requests.schedule("n", number, System.currentTimeMillis() + HOUR, by("ann")).join();
    assertRefused(
        ErrorCode.OWN_CHANGE_REQUEST, reviews.reject("n", number, 1, by("ann"), "no").join());
    assertRefused(
        ErrorCode.CHANGE_REQUEST_CHANGED, reviews.reject("n", number, 2, by("bob"), "no").join());
    reviews.reject("n", number, 1, by("bob"), "no").join();
    ChangeRequest rejected = find(number);
    assertEquals("rejected", rejected.state());
    assertEquals("withdrawn", rejected.node().attributes().get("ended"));
    assertEquals(0, rejected.atMillis());
    assertEquals(List.of("x"), List.copyOf(rejected.node().children().keySet()));
    assertNull(rejected.items().get(0).content());
  }

  @Test
  void aReviewerStopsAPublicationInFlight() {
    demand(1);
    long number = make(to("x", "1"));
    ChangeRequests late = new ChangeRequests(slow);
    approve(number, "bob");
    inBetween.add(() -> reviews.unapprove("n", number, by("bob"), "").join());
    assertRefused(ErrorCode.REVIEW_NEEDED, late.publish("n", number, by("ann"), null).join());
    approve(number, "bob");
    inBetween.add(() -> reviews.reject("n", number, 1, by("eve"), "no").join());
    assertRefused(
        ErrorCode.CHANGE_REQUEST_ENDED, late.publish("n", number, by("ann"), null).join());
    assertNull(read("x"));
  }

  @Test
  void concurrentCommentsSurviveEditsAndPublication() {
    long number = make(to("x", "1"));
    inBetween.add(() -> reviews.comment("n", number, by("bob"), "two\nlines").join());
    new ChangeReviews(new ChangeRequests(slow)).comment("n", number, by("eve"), "größer").join();
    requests.revise("n", number, List.of(to("x", "2")), by("ann"), ANN).join();
    reviews.approve("n", number, 2, by("bob"), "fine").join();
    assertInstanceOf(Outcome.Requested.class, publish(number));
    assertEquals(
        List.of("bob 1 two\nlines", "eve 1 größer", "bob 2 fine"),
        find(number).comments().stream()
            .map(each -> each.by() + " " + each.version() + " " + each.message())
            .toList());
  }

  @Test
  void theCommentLimitDoesNotBlockReviewers() {
    long number = make(to("x", "1"));
    approve(number, "bob");
    String half = "x".repeat(ReviewComment.TOTAL_BYTES_MAX / 2);
    reviews.comment("n", number, by("ann"), half).join();
    CompletableFuture<Outcome> tooMuch = reviews.comment("n", number, by("ann"), half);
    assertInstanceOf(
        LimitExceededException.class,
        assertThrows(CompletionException.class, tooMuch::join).getCause());
    reviews.unapprove("n", number, by("bob"), half).join();
    assertEquals(Map.of(), find(number).approvals());
    reviews.reject("n", number, 1, by("bob"), half).join();
    assertEquals(
        List.of("comment", "reject"),
        find(number).comments().stream().map(ReviewComment::action).toList());
  }

  @Test
  void theOldestEndedOnesAreForgottenAndNumbersAreNotUsedAgain() {
    long first = make(to("x", "1"));
    publish(first);
    for (int i = 0; i < ConfigLimits.REQUESTS_KEPT_MAX; i++) {
      requests.withdraw("n", make(to("y", "1")), by("ann")).join();
    }
    assertNull(ChangeRequest.find(store.local(), "n", first));
    assertEquals(ConfigLimits.REQUESTS_KEPT_MAX + 2L, make(to("y", "1")));
  }
}
