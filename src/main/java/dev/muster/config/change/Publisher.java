package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemEdit.NewVersion;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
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
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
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
  private final boolean mayReveal;
  private final ContentValidator validator;

  /** Creates a publisher. For {@code mayReveal}, see {@link ItemWriter#withRevealPermission}. */
  public Publisher(ReplicatedStore store, Secrets secrets, boolean mayReveal) {
    this(store, secrets, mayReveal, new ContentValidator());
  }

  private Publisher(
      ReplicatedStore store, Secrets secrets, boolean mayReveal, ContentValidator validator) {
    this.store = store;
    this.secrets = secrets;
    this.mayReveal = mayReveal;
    this.validator = validator;
  }

  public Publisher withStore(ReplicatedStore other) {
    return new Publisher(other, secrets, mayReveal, validator);
  }

  public Publisher withRevealPermission() {
    return new Publisher(store, secrets, true, validator);
  }

  private record Request(
      String namespace,
      String item,
      Path path,
      ItemEdit edit,
      Publication publication,
      Precondition precondition) {}

  /** Validates an item, as described for {@link ItemWriter#validate}. */
  public @Nullable Rejected validate(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    checkLimits(namespace, item, content, metadata);
    Rejected rejection = ContentValidator.checkSyntax(item, content);
    return rejection != null
        ? rejection
        : checkSchemasAndRepeatedKeys(
            state, item, Schemas.covering(state, namespace, item), content);
  }

  /** Validates an imported item, as described for {@link ItemWriter#validateImported}. */
  @Nullable Rejected validateImported(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    checkLimits(namespace, item, content, metadata);
    if (metadata.isSecret()) {
      Limits.requireAtMost("secret.bytes", content.data().length(), Secrets.BYTES_MAX, "bytes");
    }
    Rejected rejection = ContentValidator.checkSyntaxUnlessBlank(item, content);
    return rejection != null
        ? rejection
        : checkSchemasAndRepeatedKeys(
            state, item, Schemas.covering(state, namespace, item), content);
  }

  /** Checks well-formed content against the schemas, and that every member can parse it. */
  private @Nullable Rejected checkSchemasAndRepeatedKeys(
      State state, String item, List<Schema> schemas, Content content) {
    List<Problem> repeated =
        state.settings().has(Feature.EXTENDED_CATALOG) ? List.of() : content.repeatedKeys(item);
    if (repeated.isEmpty()) {
      return validator.checkSchemas(item, schemas, content);
    }
    return new Rejected(
        ErrorCode.INVALID_CONTENT,
        repeated.get(0) + " Repeated keys are accepted once every member is upgraded.",
        Map.of("format", Format.PROPERTIES.contentType(), "problems", repeated));
  }

  private static void checkLimits(
      String namespace, String item, Content content, ItemMetadata metadata) {
    content.validated();
    metadata.validated();
    Releases.path(namespace, item); // Rejects a name that is too long for a history path.
  }

  /** Encrypts an empty value and discards the result, to test the keys. */
  @Nullable String encryptionError(State state, String namespace) {
    try {
      secrets.encrypt(state, namespace, "", Bytes.EMPTY, new ArrayList<>(), new ArrayList<>());
      return null;
    } catch (SecretException e) {
      return e.getMessage();
    }
  }

  /** Applies an edit, retrying after concurrent writes. */
  public CompletableFuture<WriteResult> publish(
      String namespace,
      String item,
      ItemEdit edit,
      Publication publication,
      Precondition precondition) {
    Path path = Configs.path(namespace, item);
    Releases.path(namespace, item); // Rejects a name that is too long for a history path.
    Request request = new Request(namespace, item, path, edit, publication, precondition);
    return ConfigWrites.runAsync(store, edit.attemptsMax(), state -> plan(state, request));
  }

  private CompletableFuture<PlannedWrite> plan(State state, Request request) {
    Preconditions.requireNamespace(state, request.namespace);
    if (!request.edit.endsRollout()) {
      Rejected.throwIfPresent(Rollouts.findBlocker(state, request.namespace, request.item));
    }
    Node node = state.tree().find(request.path);
    Node item = Configs.asItem(node);
    Preconditions.check(request.precondition, "the item '" + request.item + "'", item);
    List<Schema> schemas = Schemas.covering(state, request.namespace, request.item);
    boolean large =
        !schemas.isEmpty()
            || request.edit.involvesSecret(state, item)
            || ParseExecutor.isLarge(request.edit.parsedBytes(item));
    return ParseExecutor.run(large, () -> plan(state, request, node, item, schemas));
  }

  private PlannedWrite plan(
      State state,
      Request request,
      @Nullable Node node,
      @Nullable Node item,
      List<Schema> schemas) {
    NewVersion version = request.edit.apply(state, item);
    boolean isSecret =
        item == null
            ? Releases.wasSecret(state, request.namespace, request.item)
            : ItemMetadata.isSecret(item.attributes());
    if (isSecret && !version.metadata().isSecret() && !mayReveal) {
      // Otherwise the caller could read the next version in plaintext.
      throw revealDenied(request.item, "making it a plain item requires the reveal permission");
    }

    if (item != null
        && !request.edit.endsRollout()
        && item.attributes().equals(version.attributes())
        && hasContent(state, request, item, version.content())) {
      return planUnchanged(request, item);
    }
    validateVersion(state, request, version, schemas);
    return planWrite(state, request, version, node, item);
  }

  /** Returns whether the content is unchanged. Decrypts only with the reveal permission. */
  private boolean hasContent(State state, Request request, Node item, Content content) {
    Content stored = Content.of(item);
    if (mayReveal && stored.isEncrypted() && !content.isEncrypted()) {
      try {
        stored = readPlaintext(state, request.namespace, request.item, item);
      } catch (SecretException unreadable) {
        return false; // A secret that cannot be decrypted can still be replaced.
      }
    }
    return stored.equals(content);
  }

  /**
   * Returns an item's plaintext for a partial edit.
   *
   * @throws SecretException if the caller lacks the reveal permission or decryption fails
   */
  Content readPlaintext(State state, String namespace, String name, Node item) {
    Content stored = Content.of(item);
    if (!stored.isEncrypted()) {
      return stored;
    }
    if (!mayReveal) {
      throw revealDenied(name, "editing part of it requires the reveal permission");
    }
    return stored.withData(secrets.decrypt(state, namespace, name, stored.data()), false);
  }

  public static SecretException revealDenied(String item, String reason) {
    return new SecretException(
        ErrorCode.NOT_ALLOWED, "Item '" + item + "' is secret: " + reason + ".");
  }

  /**
   * Encrypts a secret for storage, unless it is already encrypted.
   *
   * @param guards receives the guards that the write needs
   * @param changes receives the changes that must precede the write
   */
  public Content encrypt(
      State state,
      String namespace,
      String item,
      Content content,
      List<Guard> guards,
      List<Change> changes) {
    if (content.isEncrypted()) {
      guards.add(secrets.decryptableGuard(state, namespace, item, content.data()));
      return content;
    }
    return content.withData(
        secrets.encrypt(state, namespace, item, content.data(), guards, changes), true);
  }

  /**
   * Validates a new version, unless it is a republished ciphertext. Otherwise a caller with publish
   * but not reveal permission could use schemas to probe the secret.
   */
  private void validateVersion(
      State state, Request request, NewVersion version, List<Schema> schemas) {
    if (version.content().isEncrypted() || version.validation() == ItemEdit.Validation.NONE) {
      return;
    }
    if (version.validation() == ItemEdit.Validation.ALL) {
      Rejected.throwIfPresent(
          ContentValidator.checkSyntaxUnlessBlank(request.item, version.content()));
    }
    Rejected.throwIfPresent(
        checkSchemasAndRepeatedKeys(state, request.item, schemas, version.content()));
  }

  private static PlannedWrite planUnchanged(Request request, Node item) {
    List<Guard> guards =
        List.of(
            new Guard.Exists(NamespaceNodes.path(request.namespace)),
            new Guard.Modified(request.path, item.stat().modifiedRevision()));
    return PlannedWrite.unchanged(guards, item);
  }

  private PlannedWrite planWrite(
      State state,
      Request request,
      NewVersion plaintext,
      @Nullable Node node,
      @Nullable Node item) {
    List<Guard> guards = guards(state, request, plaintext, node, item);
    List<Change> changes = new ArrayList<>(5);
    NewVersion version =
        plaintext.metadata().isSecret()
            ? plaintext.withContent(
                encrypt(
                    state, request.namespace, request.item, plaintext.content(), guards, changes))
            : plaintext;
    if (Rollouts.find(state, request.namespace, request.item) != null) {
      changes.add(new Change.DeleteSubtree(Rollouts.path(request.namespace, request.item)));
    }
    changes.addAll(request.edit.changes());
    if (!request.edit.endsRollout()) { // A rollout has already passed the quota check.
      NamespaceQuota.checkQuota(state, request.namespace, item == null ? 1 : 0, guards);
    }
    if (node == null && request.path.depth() > 3) {
      changes.add(new Change.Ensure(request.path.parent(), NodeLifetime.persistent()));
    }
    addWrite(state, request.path, version, request.publication, changes);
    WriteResult.Effect effect =
        item == null ? WriteResult.Effect.CREATED : WriteResult.Effect.REPLACED;
    boolean inPlace = version.inPlace();
    return new PlannedWrite(
        guards,
        changes,
        done -> PlannedWrite.written(done, effect, inPlace),
        request.edit.reviewStatus(state));
  }

  /** Appends the changes that write a validated version and its release. */
  public static void addWrite(
      State state, Path path, NewVersion version, Publication publication, List<Change> changes) {
    Releases.add(
        state,
        path,
        version.action(),
        version.content(),
        version.metadata(),
        version.origin(),
        publication,
        changes);
    PSortedMap<String, String> attributes = version.attributes();
    changes.add(
        version.validation() == ItemEdit.Validation.NONE
            ? new Change.SetAttributes(path, attributes)
            : new Change.Put(path, version.content().data(), attributes));
  }

  /** Returns the guards on the state that the new version depends on. */
  private static List<Guard> guards(
      State state, Request request, NewVersion version, @Nullable Node node, @Nullable Node item) {
    List<Guard> guards = new ArrayList<>(request.edit.guards());
    guards.add(new Guard.Exists(NamespaceNodes.path(request.namespace)));
    Rollout rollout = Rollouts.find(state, request.namespace, request.item);
    guards.add(Rollouts.unchanged(request.namespace, request.item, rollout));
    boolean conditional = !(request.precondition instanceof Precondition.None);
    if (node == null) {
      guards.add(new Guard.Absent(request.path));
    } else if (item == null || conditional || request.edit.dependsOnContent()) {
      guards.add(new Guard.Modified(request.path, node.stat().modifiedRevision()));
    } else {
      // Full replacements ignore the previous content, so concurrent ones need not conflict.
      // Only the attributes that they carry over must be unchanged.
      guards.add(new Guard.Created(request.path, node.stat().createdRevision()));
      guards.add(new Guard.AttributesVersion(request.path, node.stat().attributesVersion()));
    }
    if (version.validation() != ItemEdit.Validation.NONE) {
      guards.add(Schemas.unchanged(state, request.namespace));
    }
    return guards;
  }
}
