package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Barriers: somebody raises one, and all who come wait until somebody lifts it. Methods return at
 * once, from any thread; futures end as {@link ReplicatedStore}'s do, and with {@link
 * MusterException} where the answer is no.
 */
public final class Barriers {
  public static final String COLLECTION = "barriers";

  private static final String RAISED = "raised";

  private final Steps steps;

  public Barriers(Steps steps) {
    this.steps = steps;
  }

  /** The same, submitting by way of another ledger. */
  public Barriers over(ReplicatedStore store) {
    return new Barriers(steps.over(store));
  }

  /**
   * Where a barrier is.
   *
   * @throws MusterException if the name is none
   */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("barrier", name));
  }

  /** The node that is there as long as the barrier is raised. */
  public static Path raised(Place place) {
    return place.path().child(RAISED);
  }

  /**
   * The same node; absent if the barrier is not raised.
   *
   * @throws MusterException if the namespace does not exist
   */
  public static @Nullable Node find(State state, Place place) {
    return find(place.find(state));
  }

  /**
   * As {@link #find(State, Place)}.
   *
   * @param node the place's; absent if nobody uses it
   */
  public static @Nullable Node find(@Nullable Node node) {
    return node == null ? null : node.child(RAISED);
  }

  /**
   * That a barrier is raised, or is not.
   *
   * @param changed whether it was not so before
   * @param sinceRevision that raised it; 0 if it is not raised
   * @param sinceMillis when that was
   * @param revision that has it so
   */
  public record Standing(boolean changed, long sinceRevision, long sinceMillis, long revision) {}

  /** Raises a barrier; one that is raised stays so. */
  public CompletableFuture<Standing> raise(Place place) {
    return steps.run(
        place.path(),
        state -> {
          Node raised = find(state, place);
          return raised != null
              ? new Step.Tell<>(
                  new Standing(
                      false,
                      raised.stat().createdRevision(),
                      raised.stat().createdMillis(),
                      state.revision()))
              : Recipes.submit(
                  state,
                  place,
                  List.of(Change.Create.persistent(raised(place), Bytes.EMPTY)),
                  done ->
                      new Standing(
                          true,
                          Recipes.lastStat(done).createdRevision(),
                          Recipes.lastStat(done).createdMillis(),
                          done.revision()));
        });
  }

  /** Lifts a barrier; one that is not raised stays so. */
  public CompletableFuture<Standing> lift(Place place) {
    return steps.run(
        place.path(),
        state ->
            find(state, place) == null
                ? new Step.Tell<>(new Standing(false, 0, 0, state.revision()))
                : Recipes.submit(
                    state,
                    place,
                    List.of(new Change.Delete(raised(place))),
                    (Reply.Done done) -> new Standing(true, 0, 0, done.revision())));
  }
}
