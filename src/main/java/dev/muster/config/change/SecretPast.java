package dev.muster.config.change;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Renaming;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extends an item's secrecy to its past. It encrypts the item's releases and its contents in change
 * requests, and removes what quotes them: the diffs of aborted canaries and the clients' messages.
 *
 * <p>That can be too much for the transaction that makes the item a secret. Until it is done,
 * readers of the past rely on {@link Past#isSecret}. No canary needs encryption, because that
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
      String item = Segments.decode(path.segment(2));
      return Past.isSecret(state, path.segment(1), item, node.stat().createdRevision());
    }
    boolean isRequested = path.isAtOrUnder(ChangeRequest.ALL) && path.depth() == 5;
    Node request = isRequested ? state.tree().find(path.parent()) : null;
    return request != null
        && ChangeRequest.read(path.segment(3), request)
            .isSecret(state, path.segment(2), Segments.decode(path.name()));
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

    // What copies or quotes an item has the name that the item had then.
    for (String item : List.copyOf(written)) {
      written.addAll(FormerNames.of(state, namespace, item));
      FormerNames.relatives(state, namespace, item).stream()
          .filter(name -> Releases.wasSecret(state, namespace, name))
          .forEach(written::add);
    }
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

  private Stream<Rewrite> encryptCopies(State state, String namespace, String name) {
    return Stream.concat(released(state, namespace, name), requested(state, namespace, name))
        .filter(copy -> isPlain(copy.node) && contains(state, copy.path, copy.node))
        .map(copy -> encrypt(state, namespace, copy));
  }

  /** A stored content of an item, under the name that it had or would get. */
  private record Copy(String name, Path path, Node node) {}

  private static Stream<Copy> released(State state, String namespace, String name) {
    Path history = Releases.path(namespace, name);
    return state.tree().children(history).entrySet().stream()
        .map(release -> new Copy(name, history.child(release.getKey()), release.getValue()));
  }

  private static Stream<Copy> requested(State state, String namespace, String item) {
    Path requests = ChangeRequest.path(namespace);
    return state.tree().children(requests).entrySet().stream()
        .filter(request -> request.getValue().child(Segments.encode(item)) != null)
        .flatMap(request -> {
          // A rename deletes the item, and has its content under the new name.
          Renaming renaming =
              ChangeRequest.read(request.getKey(), request.getValue()).origin().renaming();
          String name = renaming != null && renaming.moves(item) ? renaming.newName(item) : item;
          Path path = requests.child(request.getKey()).child(Segments.encode(name));
          return Stream.ofNullable(state.tree().find(path)).map(node -> new Copy(name, path, node));
        });
  }

  /** A content that fills its node leaves no room for the encryption, and is only hidden. */
  private static boolean isPlain(Node node) {
    return Configs.isItem(node)
        && !ItemMetadata.isSecret(node.attributes())
        && Secrets.fitsInNode(node.data().length());
  }

  private Rewrite encrypt(State state, String namespace, Copy copy) {
    return (guards, changes) -> {
      Bytes ciphertext =
          secrets.encryptAnySize(state, namespace, copy.name, copy.node.data(), guards, changes);
      guards.add(Guard.asRead(copy.path, copy.node));
      changes.add(
          new Change.Put(
              copy.path, ciphertext, ItemMetadata.withSecretFlag(copy.node.attributes(), true)));
    };
  }

  private static Rewrite guarded(State state, Change change) {
    return (guards, changes) -> {
      guards.add(Guard.asRead(change.path(), state.tree().find(change.path())));
      changes.add(change);
    };
  }
}
