package dev.muster.service.config.promotion;

import dev.muster.access.permission.Verb;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.promotion.Pick;
import dev.muster.config.promotion.Promotion;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferHarms;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.ChangeService;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.config.transfer.TransferOptions;
import dev.muster.service.config.transfer.TransferService;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;

/** Promotes picked items and keys from one namespace to another. */
@Singleton
public class PromotionService {
  private final TransferService transfers;
  private final ChangeService changes;

  PromotionService(TransferService transfers, ChangeService changes) {
    this.transfers = transfers;
    this.changes = changes;
  }

  /**
   * The caller must be allowed to read each picked item in both namespaces, because the result
   * shows the contents, and to publish it in the destination. A dry run's version covers both.
   */
  public Uni<Versioned<Transfer>> promote(
      Call call, String from, String to, List<Pick> picks, TransferOptions options) {
    return transfers.between(
        from,
        to,
        options,
        () ->
            call.perform(options.dryRun() ? Action.IMPORT_OR_COPY_DRY_RUN : Action.CONFIG_PROMOTE)
                .requiringWithin(Verb.PUBLISH, Addresses.configs(to))
                .requiringWithin(Verb.READ, Addresses.configs(to))
                .requiringWithin(Verb.READ, Addresses.configs(from)),
        state -> {
          for (Pick pick : picks) {
            call.require(Verb.PUBLISH, Addresses.item(to, pick.item()));
            call.require(Verb.READ, Addresses.item(to, pick.item()));
            call.require(Verb.READ, Addresses.item(from, pick.item()));
          }
          Promotion promotion = Promotion.of(state, from, to, picks);
          var source = new Transfer.Source("namespace " + from, List.of(), promotion.warnings());
          ChangeOptions change = options.change().withDefaultRollout(state, to);
          Submission submission =
              changes.prepare(
                  call,
                  state,
                  to,
                  promotion.changes(),
                  Origin.Kind.PROMOTION,
                  source.origin(),
                  TransferHarms.withoutSecrets(Bundle.secretsOf(state, from)),
                  change);
          return changes.submit(call, submission, source, change);
        });
  }
}
