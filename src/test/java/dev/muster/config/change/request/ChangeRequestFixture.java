package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.config.InterleavingStore;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.Initiator;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.Freeze;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Creates, approves and publishes change requests in one namespace of a local store. */
abstract class ChangeRequestFixture {
  static final Precondition NONE = new Precondition.None();
  static final Publication ANN = new Publication("ann", "more");
  static final long HOUR = 3_600_000;

  final LocalStore store = new LocalStore();
  final Deque<Runnable> concurrentWrites = new ArrayDeque<>();
  final ReplicatedStore interleaving = InterleavingStore.wrap(store, concurrentWrites);

  final Namespaces namespaces = new Namespaces(store);
  final DirectChanges configs = new DirectChanges(store);
  final RolloutWriter rollouts = new RolloutWriter(store);
  final ChangeRequests requests = new ChangeRequests(store);
  final ChangeReviews reviews = new ChangeReviews(requests);

  @BeforeEach
  void createNamespace() {
    namespaces.put("n", "", NONE).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  void setReviewPolicy(int approvals, Freeze... freezes) {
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

  static Initiator allowing(Harm harm) {
    return new Initiator() {
      @Override
      public Set<Harm> allowed() {
        return Set.of(harm);
      }
    };
  }

  static Actor actor(String name) {
    return new Actor(name, any -> {});
  }

  static Content content(String text) {
    return new Content("text/plain", Bytes.utf8(text));
  }

  static Proposal proposal(String item, @Nullable String text) {
    return new Proposal(item, text == null ? null : content(text), MetadataChange.NONE, null, null);
  }

  static CompletableFuture<WriteResult> put(DirectChanges writer, String item, String text) {
    return writer.put("n", item, content(text), MetadataChange.NONE, ANN, NONE);
  }

  long createRequest(Proposal... proposals) {
    WriteResult created = requests.create("n", List.of(proposals), "ann", ANN).join();
    return assertInstanceOf(WriteResult.RequestUpdated.class, created, created::toString).number();
  }

  WriteResult publish(long number) {
    return requests.publish("n", number, actor("ann"), null).join();
  }

  void approve(long number, String... reviewers) {
    for (String each : reviewers) {
      ChangeRequest request = find(number);
      WriteResult result = reviews.approve("n", number, request.version(), actor(each), "").join();
      assertInstanceOf(WriteResult.RequestUpdated.class, result, result::toString);
    }
  }

  ChangeRequest find(long number) {
    ChangeRequest request = ChangeRequest.find(store.local(), "n", number);
    assertNotNull(request);
    return request;
  }

  @Nullable String read(String item) {
    Node node = Configs.find(store.local(), "n", item);
    return node == null ? null : node.data().utf8();
  }

  static void assertRejected(ErrorCode code, WriteResult result) {
    WriteResult.Rejected rejected =
        assertInstanceOf(WriteResult.Rejected.class, result, result::toString);
    assertEquals(code, rejected.code(), rejected::detail);
  }

  static RolloutPlan plan(Audience audience) {
    return RolloutPlan.of(audience, RolloutSteps.NONE, 0);
  }
}
