package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One caller of an effective configuration in one state, with the canaries that it gets.
 *
 * @param rollouts the namespace's rollouts, or null if it has none or the caller gets no canaries
 */
record Recipient(State state, Call call, AppQuery query, @Nullable Node rollouts) {
  enum Served {
    PUBLISHED,
    CANARY,
    WITHDRAWN
  }

  static Recipient of(State state, Call call, AppQuery query, boolean acceptsCanaries) {
    return new Recipient(
        state,
        call,
        query,
        acceptsCanaries ? state.tree().find(Rollouts.path(query.client().namespace())) : null);
  }

  String namespace() {
    return query.client().namespace();
  }

  boolean receives(Rollout rollout) {
    return query.allCanaries()
        || (rollouts != null && rollout.evaluate(call.caller().recipient()).isTargeted());
  }

  /** Returns the name under which a retest may serve the caller earlier content, or null. */
  @Nullable String client() {
    return rollouts == null ? null : call.caller().clientId();
  }

  boolean mayRead(String item) {
    return call.isAllowed(Verb.READ, Addresses.item(namespace(), item));
  }

  /** Returns the rollouts of those items whose canaries the caller gets. */
  List<Rollout> canaries(Set<String> names) {
    return names.stream()
        .flatMap(item -> Stream.ofNullable(Rollouts.find(rollouts, item)))
        .filter(this::receives)
        .toList();
  }

  Served served(String item) {
    Rollout rollout = Rollouts.find(rollouts, item);
    if (rollout != null && receives(rollout)) {
      return Served.CANARY;
    }
    return Withdrawals.find(rollouts, item, client()) == null ? Served.PUBLISHED : Served.WITHDRAWN;
  }

  /** Returns the items of which different callers may be served different content. */
  Stream<String> itemsInTrials() {
    return rollouts == null
        ? Stream.of()
        : rollouts.children().keySet().stream()
            .map(name -> Rollouts.item(Rollouts.path(namespace()).trustedChild(name)));
  }

  /** Returns the revision of the last write to any rollout, or 0 if the caller gets no canaries. */
  long rolloutRevision() {
    return rollouts == null ? 0 : rollouts.stat().subtreeRevision();
  }

  Node root() {
    return Objects.requireNonNull(state.tree().find(NamespaceNodes.configs(namespace())));
  }
}
