package dev.muster.service.config.history;

import dev.muster.config.change.RolloutWriter;
import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ConfigWrites;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.error.ErrorCode;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.WriteResults;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;

/** Lets an operator end a bake time. */
@Singleton
public class BakeService {
  private final RolloutWriter rollouts;

BakeService(RolloutWriter rollouts) { this.rollouts = rollouts; }

  /** Keeps a change for good. Like an abort, this needs no approval and ignores a freeze. */
  public Uni<Versioned<Deleted>> end(Call call, String namespace, long revision) {
    return call.perform(Action.BAKE_END)
        .requiringWithin(Verb.PUBLISH, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .submit(
            () ->
                rollouts.withAuthorizer(call.publishAuthorizer(namespace)).endBake(namespace, revision, call.author()),
            result -> WriteResults.deleted(result, Long.toString(revision)));
  }

}
