package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Permission;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one caller is served in one state. It records what a layer search depends on. */
final class CallerView implements Viewer {
  enum Served {
    PUBLISHED,
    CANARY,
    WITHDRAWN
  }

  final State state;
  final AppQuery query;
  final boolean acceptsCanaries;

  /** The items that the search has needed, even if they are missing. */
  final Set<String> items = new LinkedHashSet<>();

  final Set<String> secrets = new HashSet<>();
  final Set<String> stems = new HashSet<>();
  final Set<String> folders = new HashSet<>();

  private final Call call;
  private final String namespace;
  private final @Nullable Node rollouts;

  CallerView(State state, Call call, AppQuery query, boolean acceptsCanaries) {
    this.state = state;
    this.call = call;
    this.query = query;
    this.acceptsCanaries = acceptsCanaries;
    this.namespace = query.client().namespace();
    this.rollouts = acceptsCanaries ? state.tree().find(Rollouts.path(namespace)) : null;
  }

  @Override
  public boolean mayReveal(String item) {
    secrets.add(item);
    return SecretAccess.tryReveal(call, new ItemKey(namespace, item));
  }

  @Override
  public void checkRead(String item) {
    call.require(Verb.READ, Addresses.item(namespace, item));
    items.add(item);
  }

  @Override
  public void lookedFor(String stem) {
    stems.add(stem);
  }

  @Override
  public void listed(String name) {
    folders.add(name);
  }

  @Override
  public boolean receives(Rollout rollout) {
    return query.allCanaries()
        || (acceptsCanaries && rollout.evaluate(call.caller().recipient()).isTargeted());
  }

  @Override
  public @Nullable String client() {
    return acceptsCanaries ? call.caller().clientId() : null;
  }

  boolean isAllowed(Permission permission) {
    return call.isAllowed(permission.verb(), permission.resource());
  }

  boolean mayRead(String item) {
    return call.isAllowed(Verb.READ, Addresses.item(namespace, item));
  }

  /** Returns the rollouts of those items whose canaries the caller gets. */
  List<Rollout> canaries(Set<String> names) {
    return names.stream()
        .flatMap(item -> Stream.ofNullable(Rollouts.find(rollouts, item)))
        .filter(this::receives)
        .toList();
  }

  Served served(String item) {
    if (!canaries(Set.of(item)).isEmpty()) {
      return Served.CANARY;
    }
    return Withdrawals.find(rollouts, item, client()) == null ? Served.PUBLISHED : Served.WITHDRAWN;
  }

  /** Returns the items of which different callers may be served different content. */
  Stream<String> itemsInTrials() {
    return rollouts == null
        ? Stream.of()
        : rollouts.children().keySet().stream()
            .map(name -> Rollouts.item(Rollouts.path(namespace).trustedChild(name)));
  }

  /** Returns the revision of the last write to any rollout, or 0 if the caller gets no canaries. */
  long rolloutRevision() {
    return rollouts == null ? 0 : rollouts.stat().subtreeRevision();
  }

  Node root() {
    return Objects.requireNonNull(state.tree().find(NamespaceNodes.configs(namespace)));
  }
}
