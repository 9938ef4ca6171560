package dev.muster.config.item;

import dev.muster.config.Outcome;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.ParseExecutor;
import dev.muster.config.PlannedWrite;
import dev.muster.config.Quota;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Edit.Edition;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * The single path for publishing content. It validates syntax and schemas, then writes the item and
 * its release in one transaction, guarded against changes to the state that it read.
 *
 * <p>Parsing runs off the event loop if the content is large or a schema applies, since schemas can
 * be expensive. Published secrets are encrypted only here.
 */
public final class Publisher {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final boolean reveals;
  private final ContentValidator checks;

  /**
   * Creates a publisher.
   *
   * @param reveals whether the caller has the reveal permission; see {@link ItemWriter#revealing}
   */
  public Publisher(ReplicatedStore store, Secrets secrets, boolean reveals) {
    this(store, secrets, reveals, new ContentValidator());
  }

  private Publisher(
      ReplicatedStore store, Secrets secrets, boolean reveals, ContentValidator checks) {
    this.store = store;
    this.secrets = secrets;
    this.reveals = reveals;
    this.checks = checks;
  }

  public Publisher over(ReplicatedStore other) {
    return new Publisher(other, secrets, reveals, checks);
  }

  public Publisher revealing() {
    return new Publisher(store, secrets, true, checks);
  }

  private record Request(
      String namespace,
      String item,
      Path path,
      Edit edit,
      Publication publication,
      Precondition precondition) {}

  /** Validates an item, as described for {@link ItemWriter#fault}. */
  public @Nullable Refused fault(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    checkLimits(namespace, item, content, metadata);
    Refused fault = ContentValidator.syntax(item, content);
    return fault != null
        ? fault
        : checkParsed(state, item, Schemas.covering(state, namespace, item), content);
  }

  /** Validates an imported item, as described for {@link ItemWriter#validateImported}. */
  @Nullable Refused validateImported(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    checkLimits(namespace, item, content, metadata);
    if (metadata.isSecret()) {
      Limits.atMost("secret.bytes", content.data().length(), Secrets.BYTES_MAX, "bytes");
    }
    Refused fault = ContentValidator.syntaxUnlessBlank(item, content);
    return fault != null
        ? fault
        : checkParsed(state, item, Schemas.covering(state, namespace, item), content);
  }

  /** Checks well-formed content against the schemas, and that every member can parse it. */
  private @Nullable Refused checkParsed(
      State state, String item, List<Schema> schemas, Content content) {
    List<Problem> repeated =
        state.settings().has(Feature.EXTENDED_CATALOG) ? List.of() : content.repeatedKeys(item);
    if (repeated.isEmpty()) {
      return checks.schemas(item, schemas, content);
    }
    return new Refused(
        ErrorCode.INVALID_CONTENT,
        repeated.get(0) + " Repeated keys are accepted once every member is upgraded.",
        Map.of("format", Format.PROPERTIES.contentType(), "problems", repeated));
  }

  private static void checkLimits(
      String namespace, String item, Content content, ItemMetadata metadata) {
    content.checked();
    metadata.checked();
    Releases.of(namespace, item); // Rejects a name that is too long for a history path.
  }

  /** Encrypts an empty value and discards the result, to test the keys. */
  @Nullable String encryptionError(State state, String namespace) {
    try {
      secrets.seal(state, namespace, "", Bytes.EMPTY, new ArrayList<>(), new ArrayList<>());
      return null;
    } catch (SecretException e) {
      return e.getMessage();
    }
  }

  /** Applies an edit, retrying after concurrent writes. */
  public CompletableFuture<Outcome> publish(
      String namespace,
      String item,
      Edit edit,
      Publication publication,
      Precondition precondition) {
    Path path = Configs.path(namespace, item);
    Releases.of(namespace, item); // Rejects a name that is too long for a history path.
    Request request = new Request(namespace, item, path, edit, publication, precondition);
    return Writes.runAsync(store, edit.attemptsMax(), state -> decide(state, request));
  }

  private CompletableFuture<PlannedWrite> decide(State state, Request request) {
    Preconditions.requireNamespace(state, request.namespace);
    if (!request.edit.endsRollout()) {
      Refused.throwIfPresent(Rollouts.inTheWay(state, request.namespace, request.item));
    }
    Node node = state.tree().find(request.path);
    Node item = Configs.asItem(node);
    Preconditions.check(request.precondition, "the item '" + request.item + "'", item);
    List<Schema> schemas = Schemas.covering(state, request.namespace, request.item);
    boolean large =
        !schemas.isEmpty()
            || request.edit.isOfSecret(state, item)
            || ParseExecutor.isLarge(request.edit.parsedBytes(item));
    return ParseExecutor.run(large, () -> decide(state, request, node, item, schemas));
  }

  private PlannedWrite decide(
      State state,
      Request request,
      @Nullable Node node,
      @Nullable Node item,
      List<Schema> schemas) {
    Edition edition = request.edit.of(state, item);
    boolean isSecret =
        item == null
            ? Releases.wasSecret(state, request.namespace, request.item)
            : ItemMetadata.isSecret(item.attributes());
    if (isSecret && !edition.metadata().isSecret() && !reveals) {
      // Otherwise the caller could read the next version in plaintext.
      throw withheld(request.item, "making it a plain item requires the reveal permission");
    }

    if (item != null
        && !request.edit.endsRollout()
        && item.attributes().equals(edition.attributes())
        && holds(state, request, item, edition.content())) {
      return unchanged(request, item);
    }
    validate(state, request, edition, schemas);
    return submit(state, request, edition, node, item);
  }

  /** Returns whether the content is unchanged. Decrypts only with the reveal permission. */
  private boolean holds(State state, Request request, Node item, Content content) {
    Content held = Content.of(item);
    if (reveals && held.isSealed() && !content.isSealed()) {
      try {
        held = read(state, request.namespace, request.item, item);
      } catch (SecretException unreadable) {
        return false; // A secret that cannot be decrypted can still be replaced.
      }
    }
    return held.equals(content);
  }

  /**
   * Returns an item's plaintext for a partial edit.
   *
   * @throws SecretException if the caller lacks the reveal permission or decryption fails
   */
  Content read(State state, String namespace, String name, Node item) {
    Content held = Content.of(item);
    if (!held.isSealed()) {
      return held;
    }
    if (!reveals) {
      throw withheld(name, "editing part of it requires the reveal permission");
    }
    return held.with(secrets.open(state, namespace, name, held.data()), false);
  }

  public static SecretException withheld(String item, String why) {
    return new SecretException(
        ErrorCode.NOT_ALLOWED, "Item '" + item + "' is secret: " + why + ".");
  }

  /**
   * Encrypts a secret for storage, unless it is already encrypted.
   *
   * @param guards receives the guards that the write needs
   * @param changes receives the changes that must precede the write
   */
  public Content sealed(
      State state,
      String namespace,
      String item,
      Content content,
      List<Guard> guards,
      List<Change> changes) {
    if (content.isSealed()) {
      guards.add(secrets.openable(state, namespace, item, content.data()));
      return content;
    }
    return content.with(
        secrets.seal(state, namespace, item, content.data(), guards, changes), true);
  }

  /**
   * Validates a new version, unless it is a republished ciphertext. Otherwise a caller with publish
   * but not reveal permission could use schemas to probe the secret.
   */
  private void validate(State state, Request request, Edition edition, List<Schema> schemas) {
    if (edition.content().isSealed() || edition.check() == Edit.Check.NOTHING) {
      return;
    }
    if (edition.check() == Edit.Check.ALL) {
      Refused.throwIfPresent(ContentValidator.syntaxUnlessBlank(request.item, edition.content()));
    }
    Refused.throwIfPresent(checkParsed(state, request.item, schemas, edition.content()));
  }

  private static PlannedWrite unchanged(Request request, Node item) {
    List<Guard> guards =
        List.of(
            new Guard.Exists(NamespaceNodes.path(request.namespace)),
            new Guard.Modified(request.path, item.stat().modifiedRevision()));
    return PlannedWrite.unchanged(guards, item);
  }

  private PlannedWrite submit(
      State state, Request request, Edition clear, @Nullable Node node, @Nullable Node item) {
    List<Guard> guards = guards(state, request, clear, node, item);
    List<Change> changes = new ArrayList<>(5);
    Edition edition =
        clear.metadata().isSecret()
            ? clear.holding(
                sealed(state, request.namespace, request.item, clear.content(), guards, changes))
            : clear;
    if (Rollouts.find(state, request.namespace, request.item)
        != null) { // Publishing ends the rollout.
      changes.add(new Change.DeleteSubtree(Rollouts.of(request.namespace, request.item)));
    }
    changes.addAll(request.edit.changes());
    if (!request.edit.endsRollout()) { // A rollout has already passed the quota check.
      Quota.demandRoom(state, request.namespace, item == null ? 1 : 0, guards);
    }
    if (node == null && request.path.depth() > 3) {
      changes.add(new Change.Ensure(request.path.parent(), Life.persistent()));
    }
    add(state, request.path, edition, request.publication, changes);
    Outcome.Effect effect = item == null ? Outcome.Effect.CREATED : Outcome.Effect.REPLACED;
    boolean inPlace = edition.inPlace();
    return new PlannedWrite(
        guards,
        changes,
        done -> PlannedWrite.written(done, effect, inPlace),
        request.edit.backing(state));
  }

  /** Appends the changes that write a validated version and its release. */
  public static void add(
      State state, Path path, Edition edition, Publication publication, List<Change> changes) {
    Releases.add(
        state,
        path,
        edition.action(),
        edition.content(),
        edition.metadata(),
        edition.origin(),
        publication,
        changes);
    PSortedMap<String, String> attributes = edition.attributes();
    changes.add(
        edition.check() == Edit.Check.NOTHING
            ? new Change.SetAttributes(path, attributes)
            : new Change.Put(path, edition.content().data(), attributes));
  }

  /** Returns the guards on the state that the new version depends on. */
  private static List<Guard> guards(
      State state, Request request, Edition edition, @Nullable Node node, @Nullable Node item) {
    List<Guard> guards = new ArrayList<>(request.edit.guards());
    guards.add(new Guard.Exists(NamespaceNodes.path(request.namespace)));
    Rollout rollout = Rollouts.find(state, request.namespace, request.item);
    guards.add(
        rollout == null
            ? new Guard.Absent(Rollouts.of(request.namespace, request.item))
            : Rollouts.unchanged(request.namespace, request.item, rollout));
    boolean demanding = !(request.precondition instanceof Precondition.None);
    if (node == null) {
      guards.add(new Guard.Absent(request.path));
    } else if (item == null || demanding || request.edit.dependsOnContent()) {
      guards.add(new Guard.Modified(request.path, node.stat().modifiedRevision()));
    } else {
      // Full replacements ignore the previous content, so concurrent ones need not conflict.
      // Only the attributes that they carry over must be unchanged.
      guards.add(new Guard.Created(request.path, node.stat().createdRevision()));
      guards.add(new Guard.AttributesVersion(request.path, node.stat().attributesVersion()));
    }
    if (edition.check() != Edit.Check.NOTHING) {
      guards.add(Schemas.unchanged(state, request.namespace));
    }
    return guards;
  }
}
