package dev.muster.upgrade;

import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.EarlierCharsets;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.pcollections.PSortedMap;

/**
 * Declares the {@link EarlierCharsets} of items, and of their releases, canaries and change
 * requests. Only content types change, to ones that the previous release reads alike.
 *
 * <p>An item gets a new revision, so it also gets a release, by which other records find it. {@link
 * RebaseOntoCharsets} then keeps its open change requests from becoming outdated.
 */
final class DeclareItemCharsets implements Migration {
  static final Publication PUBLICATION =
      new Publication("muster", "Declare the charset in which this file was read", true, Set.of());

  private static final Logger LOG = Logger.getLogger(DeclareItemCharsets.class);

  private final Secrets secrets;

  DeclareItemCharsets(Secrets secrets) {
    this.secrets = secrets;
  }

  /** A node that may hold a version of an item. */
  private record Version(String namespace, String item, Path path, Node node) {
    Stream<Version> withDescendants() {
      return Stream.concat(
          Stream.of(this),
          node.children().entrySet().stream()
              .map(at -> new Version(namespace, item, path.child(at.getKey()), at.getValue()))
              .flatMap(Version::withDescendants));
    }
  }

  @Override
  public Stream<Command.Transact> pending(State state) {
    return state.tree().children(NamespaceNodes.ALL).keySet().stream()
        .flatMap(namespace -> Stream.concat(copies(state, namespace), items(state, namespace)))
        .filter(version -> Configs.isItem(version.node))
        .flatMap(
            version -> declaredType(state, version).map(type -> rewrite(version, type)).stream());
  }

  /** A shared label has no items of its own, and a Git source has declared its files' charsets. */
  private static Stream<Version> items(State state, String namespace) {
    if (state.tree().children(NamespaceNodes.configs(namespace)).isEmpty()) {
      return Stream.empty();
    }
    return ConfigPages.page(state, namespace, "", "", Integer.MAX_VALUE).items().stream()
        .map(
            at -> new Version(namespace, at.name(), Configs.path(namespace, at.name()), at.node()));
  }

  /** Returns the nodes in the parents that have a child for each item. */
  private static Stream<Version> copies(State state, String namespace) {
    Path requests = ChangeRequest.path(namespace);
    return Stream.concat(
            Stream.of(Releases.path(namespace), Rollouts.path(namespace)),
            state.tree().children(requests).keySet().stream().map(requests::child))
        .flatMap(parent ->
            state.tree().children(parent).entrySet().stream()
                .map(child -> version(namespace, parent, child)))
        .flatMap(Version::withDescendants);
  }

  private static Version version(String namespace, Path parent, Map.Entry<String, Node> child) {
    return new Version(
        namespace, Segments.decode(child.getKey()), parent.child(child.getKey()), child.getValue());
  }

  /** Returns the type that a version needs instead of its own. */
  private Optional<String> declaredType(State state, Version version) {
    Content stored = Content.of(version.node);
    if (!EarlierCharsets.mayApply(version.item, stored)) {
      return Optional.empty();
    }
    try {
      Bytes plain =
          stored.isEncrypted()
              ? secrets.decrypt(state, version.namespace, version.item, stored.data())
              : stored.data();
      return Optional.of(EarlierCharsets.declare(version.item, stored, plain).type())
          .filter(type -> !type.equals(stored.type()));
    } catch (SecretException unreadable) {
      LOG.warnf(
          "Cannot check the charset of the secret %s. If it is not UTF-8, publish it again with its charset. %s",
          version.path, unreadable.getMessage());
      return Optional.empty();
    }
  }

  private static Command.Transact rewrite(Version version, String type) {
    PSortedMap<String, String> attributes =
        version.node.attributes().plus(Configs.CONTENT_TYPE, type);
    List<Guard> guards = List.of(Guard.asRead(version.path, version.node));
    Change retype = new Change.SetAttributes(version.path, attributes);
    if (!version.path.isAtOrUnder(NamespaceNodes.CONFIG)) {
      return new Command.Transact(guards, List.of(retype));
    }
    return new Command.Transact(
        guards,
        List.of(
            retype,
            new Change.Ensure(
                Releases.path(version.namespace, version.item), NodeLifetime.persistent()),
            Releases.create(
                version.namespace,
                version.item,
                Releases.Action.DESCRIBED,
                version.node.data(),
                Releases.withChange(attributes, Origin.Kind.DIRECT, 1),
                0,
                PUBLICATION)));
  }
}
