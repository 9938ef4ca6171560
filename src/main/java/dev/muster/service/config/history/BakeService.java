package dev.muster.service.config.history;

import dev.muster.access.permission.Verb;
import dev.muster.config.change.RolloutWriter;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.WriteResults;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Lets an operator end a bake time. */
@Singleton
public class BakeService {
  private final RolloutWriter rollouts;

  BakeService(RolloutWriter rollouts) {
    this.rollouts = rollouts;
  }

  /** Keeps a change for good. Like an abort, this needs no approval and ignores a freeze. */
  public Uni<Versioned<Deleted>> end(Call call, String namespace, long revision) {
    return call.perform(Action.BAKE_END)
        .requiringWithin(Verb.PUBLISH, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .submit(
            () ->
                rollouts
                    .withAuthorizer(call.publishAuthorizer(namespace))
                    .endBake(namespace, revision, call.author()),
            result -> WriteResults.deleted(result, Long.toString(revision)));
  }
}
