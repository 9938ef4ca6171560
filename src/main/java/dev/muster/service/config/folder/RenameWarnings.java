package dev.muster.service.config.folder;

import dev.muster.config.change.Plan;
import dev.muster.config.history.Renaming;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.schema.Schemas;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.List;
import java.util.stream.Stream;

/** Names what a rename leaves behind under the old names. */
final class RenameWarnings {
  private static final int NAMED_MAX = 5;

  private RenameWarnings() {}

  static List<String> of(Plan plan, Renaming renaming) {
    return Stream.concat(schemas(plan, renaming), requests(plan, renaming)).toList();
  }

  private static Stream<String> schemas(Plan plan, Renaming renaming) {
    return plan.steps().stream()
        .filter(step -> step.action() == Plan.Action.DELETE)
        .flatMap(step -> lostSchemas(plan.state(), plan.namespace(), step.item(), renaming))
        .distinct()
        .limit(NAMED_MAX)
        .map(
            "The schema of '%s' belongs to that folder, and will not cover what leaves it."
                ::formatted);
  }

  private static Stream<String> lostSchemas(
      State state, String namespace, String item, Renaming renaming) {
    List<Bytes> kept =
        Schemas.covering(state, namespace, renaming.newName(item)).stream()
            .map(schema -> schema.node().data())
            .toList();
    return Schemas.covering(state, namespace, item).stream()
        .filter(schema -> !kept.contains(schema.node().data()))
        .map(Schemas.Schema::target)
        .filter(target -> !renaming.moves(target));
  }

  private static Stream<String> requests(Plan plan, Renaming renaming) {
    return ChangeRequest.page(
            plan.state(),
            plan.namespace(),
            Integer.MAX_VALUE,
            request -> isPending(request) && request.itemNames().anyMatch(renaming::moves),
            NAMED_MAX)
        .entries()
        .stream()
        .map(request ->
            "Change request %d has items at '%s', and does not follow the rename."
                .formatted(request.number(), renaming.from()));
  }

  private static boolean isPending(ChangeRequest request) {
    return request.resolution() == null || request.outcome() == ChangeRequest.Outcome.ROLLING_OUT;
  }
}
