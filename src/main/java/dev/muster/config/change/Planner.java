package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans every write to configuration items: applies the edits of a {@link ChangeSet} to one state
 * and validates the results. Planning writes nothing, so a plan is also the dry run.
 */
public final class Planner {
  private final Secrets secrets;
  private final ContentValidator validator = new ContentValidator();

  public Planner(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Plans a change set and collects the problems of all its items. It parses their content. */
  public Plan plan(State state, ChangeSet changeSet) {
    List<Step> steps = new ArrayList<>();
    List<Blocker> problems = new ArrayList<>();
    RolloutPlan whole = changeSet.wholeRollout();
    if (whole != null
        && changeSet.canaries().stream()
            .anyMatch(plan -> !plan.audience().where().equals(whole.audience().where()))) {
      String detail =
          "A change has one rollout, so its items need the same 'where'. Or open separate requests.";
      problems.add(Blocker.of(null, new Rejected(ErrorCode.INAPPLICABLE_CHANGE, detail)));
    }
    for (ItemChange requested : changeSet.changes()) {
      ItemChange change = whole == null ? requested : requested.withCanary(whole);
      Runnable planItem =
          () -> steps.add(step(new CurrentItem(state, changeSet, secrets, change.item()), change));
      problems.addAll(Blocker.from(change.item(), planItem));
    }
    return new Plan(this, state, changeSet, steps, problems);
  }

  /** Returns whether planning a change set with one item takes too long for an event loop. */
  boolean isSlow(State state, ChangeSet changeSet) {
    ItemChange change = changeSet.changes().get(0);
    return change.edit().isSlow(new CurrentItem(state, changeSet, secrets, change.item()));
  }

  Secrets secrets() {
    return secrets;
  }

  /** Returns whether publishing an item needs a worker, as for a schema check or encryption. */
  public boolean isSlowToPublish(State state, String namespace, String item) {
    ChangeSet none = new ChangeSet(namespace, List.of(), Publication.ANONYMOUS);
    return new CurrentItem(state, none, secrets, item).isSlowToPublish();
  }

  private Step step(CurrentItem current, ItemChange change) {
    Node before = current.node();
    Preconditions.check(change.precondition(), "the item '" + change.item() + "'", before);
    ItemVersion after = change.edit().apply(current);
    if (after == null) {
      return new Step(
          change, before == null ? Plan.Action.UNCHANGED : Plan.Action.DELETE, before, null);
    }
    if (current.isSecret() && !after.metadata().isSecret() && !current.mayReveal()) {
      // Otherwise the caller could read the next version in plaintext.
      throw revealDenied(change.item(), "making it a plain item requires the reveal permission");
    }
    if (!current.isSecret() && after.metadata().isSecret() && !change.replacesRollout()) {
      PlainTwins.check(current, after);
    }
    if (before != null
        && change.canary() == null
        && !change.replacesRollout()
        && before.attributes().equals(after.attributes())
        && current.hasContent(after.content())) {
      return new Step(change, Plan.Action.UNCHANGED, before, after);
    }
    Rejected.throwIfPresent(validate(change.item(), current.schemas(), after));
    if (after.origin() == 0 && after.validation() != Validation.NONE) {
      // A rollback is exempt, because its release may be older than the readers.
      Rejected.throwIfPresent(
          EnvFileReaders.checkSyntax(
              current.state(), current.namespace(), change.item(), after.content()));
      Rejected.throwIfPresent(FalseSpaces.check(current, after.content()));
    }
    return new Step(
        change, before == null ? Plan.Action.CREATE : Plan.Action.REPLACE, before, after);
  }

  /**
   * Validates a version, unless it is a republished ciphertext. Otherwise a caller with publish but
   * not reveal permission could use schemas to probe the secret.
   */
  @Nullable Rejected validate(String item, List<Schema> schemas, ItemVersion version) {
    Content content = version.content();
    if (content.isEncrypted() || version.validation() == Validation.NONE) {
      return null;
    }
    Rejected malformed =
        switch (version.validation()) {
          case STRICT -> ContentValidator.checkSyntax(item, content.validated());
          case UNLESS_BLANK -> ContentValidator.checkSyntaxUnlessBlank(item, content.validated());
          default -> null;
        };
    if (malformed != null) {
      return version.metadata().isSecret() ? ContentValidator.withoutQuotes(malformed) : malformed;
    }
    if (version.metadata().isSecret()) {
      Limits.requireAtMost("secret.bytes", content.data().length(), Secrets.BYTES_MAX, "bytes");
    }
    return validator.checkSchemas(item, schemas, content);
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

  /** Returns stored content as plain text. */
  public Content decrypt(State state, String namespace, String item, Content stored) {
    return stored.isEncrypted()
        ? stored.withData(secrets.decrypt(state, namespace, item, stored.data()), false)
        : stored;
  }

  public static SecretException revealDenied(String item, String reason) {
    return new SecretException(
        ErrorCode.NOT_ALLOWED, "Item '" + item + "' is secret: " + reason + ".");
  }
}
