package dev.muster.service.namespace;

import dev.muster.config.Namespaces;
import dev.muster.config.Quota;
import dev.muster.config.history.Retention;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.Precondition;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Workers;
import dev.muster.service.config.Outcomes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Creates a protocol's configured namespace on first use, because its clients cannot. */
@Singleton
public class DefaultNamespaces {
  private final Ledger ledger;
  private final Namespaces namespaces;

  DefaultNamespaces(Ledger ledger, Namespaces namespaces) {
    this.ledger = ledger;
    this.namespaces = namespaces;
  }

  /**
   * Creates the namespace if it is missing and the caller has any permission in it.
   *
   * @param name from the server's settings, never from the request
   */
  public Uni<Void> ensure(Call call, String name) {
    if (NamespaceNodes.exists(ledger.local(), name) || !call.may(null, Addresses.namespace(name))) {
      return Uni.createFrom().voidItem();
    }
    var defaults = new Namespaces.Wish(null, Retention.Update.NONE, null, Quota.Wish.NONE);
    return Workers.resumeHere(
            Uni.createFrom()
                .completionStage(() -> namespaces.put(name, defaults, new Precondition.None())))
        .map(Outcomes::written)
        .replaceWithVoid();
  }
}
