package dev.muster.service.config.promotion;

import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.promotion.Pick;
import dev.muster.config.promotion.Promotion;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferHarms;
import dev.muster.service.Action;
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

  /** Requires the same permissions as a copy. A dry run's version covers both namespaces. */
  public Uni<Versioned<Transfer>> promote(
      Call call, String from, String to, List<Pick> picks, TransferOptions options) {
    return transfers.between(
        call,
        Action.CONFIG_PROMOTE,
        from,
        to,
        options,
        state -> {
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
