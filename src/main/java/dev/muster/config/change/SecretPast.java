package dev.muster.config.change;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Bake;
import dev.muster.config.secret.PendingEncryption;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extends an item's secrecy to its past. It encrypts the item's releases and its contents in change
 * requests, and removes what quotes them: the diffs of aborted canaries and the clients' messages.
 *
 * <p>That can be too much for the transaction that makes the item a secret. Until it is done,
 * readers of the past rely on {@link Releases#wasSecret}. No canary needs encryption, because that
 * transaction has ended the item's rollout.
 */
@Singleton
public class SecretPast implements PendingEncryption {
  private final Secrets secrets;

  public SecretPast(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Returns whether a node has an earlier or a requested content of a secret. */
  public static boolean contains(State state, Path path, Node node) {
    if (!Configs.isItem(node)) {
      return false;
    }
    if (path.isAtOrUnder(Releases.ALL) && path.depth() == 4) {
      return isSecret(state, path.segment(1), path.segment(2));
    }
    return path.isAtOrUnder(ChangeRequest.ALL)
        && path.depth() == 5
        && isSecret(state, path.segment(2), path.name());
  }

  private static boolean isSecret(State state, String namespace, String encodedItem) {
    return Releases.wasSecret(state, namespace, Segments.decode(encodedItem));
  }

  @Override
  public Stream<Rewrite> find(State state, long cleanRevision) {
    return state.tree().children(Releases.ALL).keySet().stream()
        .flatMap(namespace -> find(state, namespace, cleanRevision));
  }

  private Stream<Rewrite> find(State state, String namespace, long cleanRevision) {
    Set<String> written =
        secretsAt(
            state, namespace, changedChildren(state, Releases.path(namespace), cleanRevision));
    // A request or a report may have been planned before its item became a secret.
    Set<String> requested =
        secretsAt(
            state,
            namespace,
            changedChildren(state, ChangeRequest.path(namespace), cleanRevision)
                .flatMap(request -> changedChildren(state, request, cleanRevision)));
    Set<String> reported =
        secretsAt(
            state, namespace, changedChildren(state, Deliveries.of(namespace), cleanRevision));
    requested.addAll(written);
    reported.addAll(written);

    List<Change> purges = new ArrayList<>(Deliveries.purgeQuotes(state, namespace, reported));
    if (!written.isEmpty()) {
      purges.addAll(ChangeRecord.purgeQuotes(state, namespace, written));
      purges.addAll(Bake.purgeQuotes(state, namespace, written));
    }
    return Stream.concat(
        requested.stream().flatMap(item -> encryptCopies(state, namespace, item)),
        purges.stream().map(change -> guarded(state, change)));
  }

  /** Returns the secrets among the items whose encoded names end these paths. */
  private static Set<String> secretsAt(State state, String namespace, Stream<Path> paths) {
    return paths
        .map(path -> Segments.decode(path.name()))
        .filter(item -> Releases.wasSecret(state, namespace, item))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<Path> changedChildren(State state, Path parent, long revision) {
    return state.tree().subtreeRevision(parent) <= revision
        ? Stream.empty()
        : state.tree().children(parent).entrySet().stream()
            .filter(child -> child.getValue().stat().subtreeRevision() > revision)
            .map(child -> parent.child(child.getKey()));
  }

  private Stream<Rewrite> encryptCopies(State state, String namespace, String item) {
    Stream<Path> releases = changedChildren(state, Releases.path(namespace, item), 0);
    Stream<Path> requests =
        changedChildren(state, ChangeRequest.path(namespace), 0)
            .map(request -> request.child(Segments.encode(item)));
    return Stream.concat(releases, requests)
        .filter(path -> isPlain(state, path))
        .map(path -> encrypt(state, namespace, item, path));
  }

  /** A content that fills its node leaves no room for the encryption, and is only hidden. */
  private static boolean isPlain(State state, Path path) {
    Node node = Configs.asItem(state.tree().find(path));
    return node != null
        && !ItemMetadata.isSecret(node.attributes())
        && Secrets.fitsInNode(node.data().length());
  }

  private Rewrite encrypt(State state, String namespace, String item, Path path) {
    Node node = Objects.requireNonNull(state.tree().find(path));
    return (guards, changes) -> {
      Bytes ciphertext =
          secrets.encryptAnySize(state, namespace, item, node.data(), guards, changes);
      guards.add(Guard.asRead(path, node));
      changes.add(
          new Change.Put(path, ciphertext, ItemMetadata.withSecretFlag(node.attributes(), true)));
    };
  }

  private static Rewrite guarded(State state, Change change) {
    return (guards, changes) -> {
      guards.add(Guard.asRead(change.path(), state.tree().find(change.path())));
      changes.add(change);
    };
  }
}
