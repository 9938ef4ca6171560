package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An item, which need not exist, in the state that a change is planned against. */
public final class CurrentItem {
  private final State state;
  private final ChangeSet changeSet;
  private final Secrets secrets;
  private final String name;
  private final @Nullable Node node;
  private final List<Schema> schemas;

  CurrentItem(State state, ChangeSet changeSet, Secrets secrets, String name) {
    this.state = state;
    this.changeSet = changeSet;
    this.secrets = secrets;
    this.name = name;
    this.node = Configs.find(state, changeSet.namespace(), name);
    Releases.path(changeSet.namespace(), name); // Rejects a name that is too long for a history.
    this.schemas = Schemas.covering(state, changeSet.namespace(), name);
  }

  /** Returns another item of the same namespace, as the same change sees it. */
  CurrentItem other(String item) {
    return new CurrentItem(state, changeSet, secrets, item);
  }

  public State state() {
    return state;
  }

  ChangeSet changeSet() {
    return changeSet;
  }

  public String namespace() {
    return changeSet.namespace();
  }

  public String name() {
    return name;
  }

  /** Returns the item's node, or null if the item does not exist. */
  public @Nullable Node node() {
    return node;
  }

  /** Returns the item's node, or rejects the write if the item does not exist. */
  public Node requireNode() {
    if (node == null) {
      throw Rejected.unknownItem(namespace(), name).toException();
    }
    return node;
  }

  /** Returns the metadata that a new version starts from. A deleted secret stays secret. */
  public ItemMetadata metadata() {
    return node == null
        ? ItemMetadata.NONE.withSecret(isSecret())
        : ItemMetadata.of(node.attributes());
  }

  /**
   * Returns the content, decrypted if it is a secret.
   *
   * @throws SecretException if the caller lacks the reveal permission or decryption fails
   */
  public Content plaintext() {
    return decrypt(Content.of(requireNode()), "editing part of it");
  }

  /** Returns a content that is stored under this name as plain text, or fails as above. */
  Content decrypt(Content stored, String purpose) {
    if (!stored.isEncrypted()) {
      return stored;
    }
    if (!mayReveal()) {
      throw Planner.revealDenied(name, purpose + " requires the reveal permission");
    }
    return stored.withData(secrets.decrypt(state, namespace(), name, stored.data()), false);
  }

  /** Returns whether the item has this content. Without the reveal permission a secret differs. */
  boolean hasContent(Content content) {
    try {
      return node != null && content.equals(content.isEncrypted() ? Content.of(node) : plaintext());
    } catch (SecretException unreadable) {
      return false; // A secret that cannot be decrypted can still be replaced.
    }
  }

  boolean isSecret() {
    return node == null
        ? Releases.wasSecret(state, namespace(), name)
        : ItemMetadata.isSecret(node.attributes());
  }

  boolean mayReveal() {
    return changeSet.mayReveal().test(name);
  }

  List<Schema> schemas() {
    return schemas;
  }

  /** Returns whether a new version needs encryption or validation, which can be slow. */
  boolean isSlowToPublish() {
    return !schemas.isEmpty()
        || isSecret()
        || EnvFileReaders.isEnvFile(state(), namespace(), name())
        || (node() == null && ChangeRule.enforcesCanary(state(), namespace()));
  }
}
