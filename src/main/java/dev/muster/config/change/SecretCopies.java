package dev.muster.config.change;

import dev.muster.config.history.Origin;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the copy of an item whose original has become a secret. The copy keeps its value, so
 * this waits for no review, freeze or canary.
 */
public final class SecretCopies {
  private final ReplicatedStore store;
  private final Secrets secrets;

  public SecretCopies(ReplicatedStore store, Secrets secrets) {
    this.store = store;
    this.secrets = secrets;
  }

  /** Returns whether an item or its canary can be read without the reveal permission. */
  public static boolean isReadable(State state, String namespace, String item) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    return isPlain(Configs.find(state, namespace, item))
        || (rollout != null && isPlain(Configs.asItem(rollout.content())));
  }

  private static boolean isPlain(@Nullable Node item) {
    return item != null && !Content.of(item).isEncrypted();
  }

  /**
   * Aborts the rollout of an item that {@link #isReadable} in a state, and makes the item a secret.
   * Blocks. Throws if encryption fails or the item has changed since that state.
   */
  public void encrypt(State seen, String namespace, String item, String author) {
    var publication = new Publication(author, "The original became a secret");
    if (Rollouts.find(store.local(), namespace, item) != null) {
      new RolloutWriter(store)
          .abort(namespace, item, publication, new Precondition.None())
          .join()
          .orThrow();
    }
    Node node = Configs.find(seen, namespace, item);
    if (node != null) {
      ItemEdit edit =
          current ->
              new ItemVersion(
                  Content.of(node),
                  current.metadata().withSecret(true),
                  0,
                  ItemVersion.Validation.NONE);
      ItemChange change =
          new ItemChange(item, edit)
              .withPrecondition(new Precondition.Modified(node.stat().modifiedRevision()));
      ChangeSet changeSet =
          new ChangeSet(namespace, List.of(change), publication)
              // Neither an edit by hand nor a change of the source.
              .withOrigin(Origin.of(Origin.Kind.UNKNOWN))
              .withReviewStatus(ChangeRule.ReviewStatus.FORCED)
              .unchecked();
      var planner = new Planner(secrets);
      PlanWriter.runOnWorker(
              store,
              PlanWriter.ATTEMPTS_MAX,
              state -> CheckedPlan.forPublication(planner.plan(state, changeSet)).toWrite())
          .join()
          .orThrow();
    }
  }
}
