package dev.muster.config.change;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.FormerNames;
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

    // What quotes an item has the name that the item had then.
    for (String item : List.copyOf(written)) {
      written.addAll(FormerNames.of(state, namespace, item).keySet());
    }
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
    List<Copy> copies = new ArrayList<>();
    addReleases(state, namespace, item, Long.MAX_VALUE, copies);
    addRequested(state, namespace, item, Long.MAX_VALUE, copies);
    FormerNames.of(state, namespace, item)
        .forEach((name, renamed) -> {
          addReleases(state, namespace, name, renamed, copies);
          addRequested(state, namespace, name, renamed, copies);
        });
    return copies.stream()
        .filter(copy -> isPlain(copy.node))
        .map(copy -> encrypt(state, namespace, copy));
  }

  /** A stored content of an item, under the name that it had or would get. */
  private record Copy(String name, Path path, Node node) {}

  private static void addReleases(
      State state, String namespace, String name, long beforeRevision, List<Copy> copies) {
    Path history = Releases.path(namespace, name);
    state
        .tree()
        .children(history)
        .forEach((release, node) -> {
          if (node.stat().createdRevision() < beforeRevision) {
            copies.add(new Copy(name, history.child(release), node));
          }
        });
  }

  private static void addRequested(
      State state, String namespace, String item, long beforeRevision, List<Copy> copies) {
    Path requests = ChangeRequest.path(namespace);
    state
        .tree()
        .children(requests)
        .forEach((number, request) -> {
          // A rename deletes the item, and has its content under the new name.
          Renaming renaming =
              request.child(Segments.encode(item)) == null
                  ? null
                  : ChangeRequest.read(number, request).origin().renaming();
          String name = renaming != null && renaming.moves(item) ? renaming.newName(item) : item;
          Node node = request.child(Segments.encode(name));
          if (node != null && request.stat().createdRevision() < beforeRevision) {
            copies.add(new Copy(name, requests.child(number).child(Segments.encode(name)), node));
          }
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
