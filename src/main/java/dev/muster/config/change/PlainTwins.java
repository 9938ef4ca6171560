package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses to make an item a secret while it also exists in plain text under another of its names,
 * as after a rename whose old name was restored by hand. That twin may have readers of its own, so
 * Muster cannot simply encrypt it.
 */
final class PlainTwins {
  private PlainTwins() {}

  /** Checks a plain or new item whose next version is a secret. */
  static void check(CurrentItem item, ItemVersion secret) {
    ChangeSet changeSet = item.changeSet();
    Origin.Kind kind = changeSet.origin().kind();
    if (!kind.isManual() || kind == Origin.Kind.BRIDGE || secret.origin() != 0) {
      return; // Nobody could act on the refusal, or it would delay a rollback.
    }
    for (String name : FormerNames.relatives(item.state(), item.namespace(), item.name())) {
      CurrentItem other = item.other(name);
      if (other.node() != null && staysPlain(changeSet, other) && areTwins(item, secret, other)) {
        String delete = "config delete " + SuggestedCommand.operand(name);
        throw new Rejected(
                ErrorCode.INAPPLICABLE_CHANGE,
                "Item '%s' has had the same content as '%s' since a rename, and would still show it. Run %s first, or make both secret in one change."
                    .formatted(name, item.name(), SuggestedCommand.in(item.namespace(), delete)),
                Map.of("item", item.name()))
            .toException();
      }
    }
  }

  private static boolean staysPlain(ChangeSet changeSet, CurrentItem item) {
    for (ItemChange change : changeSet.changes()) {
      if (change.item().equals(item.name())) {
        ItemVersion next = change.edit().apply(item);
        return next != null && !next.metadata().isSecret();
      }
    }
    return !item.isSecret();
  }

  /** Returns whether both have had the same content outside the past that they share. */
  private static boolean areTwins(CurrentItem item, ItemVersion next, CurrentItem other) {
    List<Past.Entry> own = Past.of(item.state(), item.namespace(), item.name());
    List<Past.Entry> others = Past.of(item.state(), item.namespace(), other.name());
    Set<Bytes> secrets =
        Stream.concat(Stream.of(next.content()), contentsOnlyIn(own, others))
            .filter(content -> !content.isBlank())
            .map(Content::data)
            .collect(Collectors.toSet());
    return contentsOnlyIn(others, own).map(Content::data).anyMatch(secrets::contains);
  }

  private static Stream<Content> contentsOnlyIn(List<Past.Entry> past, List<Past.Entry> other) {
    Set<Path> shared = other.stream().map(Past.Entry::path).collect(Collectors.toSet());
    return past.stream()
        .filter(entry -> !shared.contains(entry.path()))
        .map(entry -> entry.release().itemContent());
  }
}
