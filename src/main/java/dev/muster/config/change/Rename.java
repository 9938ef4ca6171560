package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.NewItemNames;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.schema.SchemaMove;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.LargeTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the changes of a rename: each item is deleted, and created under its new name. {@link
 * IncludeRewrites} has the changes to the other items, and {@link RenameLinks} moves the rest.
 */
public final class Rename {
  private Rename() {}

  /**
   * Returns the changes. Fails if there is nothing to rename, or too much. A new name that cannot
   * be used is a problem of their plan, and so is a secret that the change set may not reveal.
   */
  public static List<ItemChange> changes(State state, String namespace, Renaming renaming) {
    if (renaming.moves(renaming.to())) {
      throw MusterException.invalidParameter(
          "to", "must differ from the old name, and must not be below it");
    }
    Limits.requireAtMost(
        "rename.names",
        Bytes.utf8(renaming.from() + renaming.to()).length(),
        ConfigLimits.RENAME_NAMES_BYTES_MAX,
        "bytes");
    List<ConfigPages.Item> items =
        new ArrayList<>(FolderItems.of(state, namespace, renaming.from()));
    Node named = Configs.find(state, namespace, renaming.from());
    if (named != null) {
      items.add(new ConfigPages.Item(renaming.from(), named));
    }
    if (items.isEmpty()) {
      throw Rejected.unknownItem(namespace, renaming.from()).toException();
    }
    if (Configs.find(state, namespace, renaming.to()) != null) {
      throw exists(renaming.to());
    }
    // Saves planning what cannot fit. An item and its release each hold the content.
    long bytes = items.stream().mapToLong(item -> 2L * item.node().data().length()).sum();
    Limits.requireAtMost("transaction.bytes", bytes, LargeTransactions.STAGED_BYTES_MAX, "bytes");

    List<ItemChange> changes = new ArrayList<>();
    Map<String, String> newNames = new TreeMap<>();
    items.forEach(item -> newNames.put(item.name(), renaming.newName(item.name())));
    newNames.forEach((name, newName) -> {
      changes.add(new ItemChange(name, ItemEdits.DELETE));
      changes.add(new ItemChange(newName, target -> moved(name, target, renaming)));
    });
    requireSchemasFollow(state, namespace, renaming, newNames);
    return changes;
  }

  private static void requireSchemasFollow(
      State state, String namespace, Renaming renaming, Map<String, String> newNames) {
    for (SchemaMove move :
        SchemaMove.of(state, namespace, newNames, (schema, _) -> renaming.moves(schema.target()))) {
      if (move.obstacle() != null) {
        throw refusal(
            move.to(),
            "the schema of '%s' cannot follow: %s".formatted(move.from(), move.obstacle()));
      }
    }
  }

  /** Returns an item as plain text, so that a secret is encrypted for its new name. */
  private static ItemVersion moved(String oldName, CurrentItem target, Renaming renaming) {
    String name = target.name();
    NewItemNames.checkNew(name);
    if (target.node() != null) {
      throw exists(name);
    }
    if (target.state().tree().find(Configs.path(target.namespace(), name)) != null) {
      throw refusal(name, "it is a folder. To move an item there, give its whole new name");
    }
    CurrentItem source = target.other(oldName);
    if (target.isSecret() && !source.isSecret()) {
      // Whoever goes on writing passwords to that name relies on its staying secret.
      throw refusal(
          name,
          "it was a secret. Make '%s' a secret first, or choose another name".formatted(oldName));
    }
    Content content = IncludeRewrites.apply(source, renaming);
    // Clients that fetch a file parse it by its extension, and Muster by its type.
    Format named = Format.ofName(name).filter(Format::isStructured).orElse(null);
    if (named != null
        && named != content.format(name)
        && named != Format.ofName(oldName).orElse(null)) {
      throw refusal(
          name,
          "its extension means %s, and the type of '%s' is %s. Publish the converted content under the new name"
              .formatted(named, oldName, content.type()));
    }
    return new ItemVersion(content, source.metadata(), 0, Validation.UNLESS_BLANK);
  }

  /**
   * Fails if a rename keeps an item of a change request from being rebased. The rebase of a rename
   * would move an outdated copy or overwrite an item, and that of another request would bring the
   * old name back.
   */
  public static void checkRebase(
      State state, String namespace, ChangeRequest request, ChangeRequest.Item item) {
    String name = item.name();
    if (!item.isOutdated(state, namespace)) {
      return;
    }
    Renaming renaming = request.origin().renaming();
    if (renaming != null && renaming.touches(name)) {
      throw baseMoved(
          name, "has changed since the rename was requested. Withdraw it, and rename again");
    }
    Releases.Release latest = Releases.latest(state, namespace, name);
    if (latest != null && latest.renamedTo() != null) {
      throw baseMoved(name, "was renamed to '%s'. Edit the request".formatted(latest.renamedTo()));
    }
  }

  private static MusterException baseMoved(String item, String reason) {
    return new Rejected(
            ErrorCode.BASE_MOVED, "Item '%s' %s.".formatted(item, reason), Map.of("item", item))
        .toException();
  }

  private static MusterException exists(String name) {
    return refusal(name, "it exists. Choose another name, or delete it first");
  }

  private static MusterException refusal(String name, String reason) {
    return new Rejected(
            ErrorCode.INAPPLICABLE_CHANGE,
            "Item '%s' cannot be the new name, because %s.".formatted(name, reason),
            Map.of("item", name))
        .toException();
  }
}
