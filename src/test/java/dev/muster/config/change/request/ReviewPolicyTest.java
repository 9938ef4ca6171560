package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule.Freeze;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.controller.CanaryProgress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests which writes a required review or a freeze blocks. */
class ReviewPolicyTest extends ChangeRequestFixture {

  private static Freeze currentFreeze() {
    long now = System.currentTimeMillis();
    return new Freeze(now - HOUR, now + HOUR, "the year's end");
  }

  /** Returns every kind of direct write that changes what clients receive, by name. */
  private Map<String, Supplier<CompletableFuture<WriteResult>>> directWrites(
      ReplicatedStore target) {
    DirectChanges writer = new DirectChanges(target);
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
                DocumentChoice.ANY,
                ANN,
                NONE));
    writes.put(
        "property",
        () -> writer.setProperty("n", "x.json", "a", "3", DocumentChoice.ANY, ANN, NONE));
    writes.put(
        "removal", () -> writer.removeProperty("n", "x.json", "a", DocumentChoice.ANY, ANN, NONE));
    writes.put("rollback", () -> writer.rollback("n", "x.json", 1, ANN, NONE));
    writes.put(
        "metadata",
        () ->
            writer.setMetadata(
                "n", "x.json", new MetadataChange("eve", null, null, null), ANN, NONE));
    writes.put("deletion", () -> writer.delete("n", "x.json", ANN, NONE));
    writes.put(
        "rollout",
        () -> rolloutWriter.put("n", "x.json", content("{\"a\":9}"), plan(all), 0, ANN, NONE));
    writes.put(
        "wider rollout", () -> rolloutWriter.updatePlan("n", "rolled", any -> plan(all), NONE));
    writes.put(
        "promotion",
        () ->
            rolloutWriter.promote(
                "n", "rolled", ANN, NONE, CanaryProgress.trialCheck(new RegisteredInstances())));
    writes.put("namespace", () -> new Namespaces(target).delete("n", true, NONE));
    return writes;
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
        .forEach((name, write) -> {
          assertRejected(ErrorCode.REVIEW_NEEDED, write.get().join());
          assertEquals(servedRevision, servedRevision(), name);
        });
    assertInstanceOf(
        WriteResult.Deleted.class,
        rollouts.abort("n", "rolled", Publication.ANONYMOUS, NONE).join());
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
}
