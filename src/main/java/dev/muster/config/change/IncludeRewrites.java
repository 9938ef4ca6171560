package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.effective.parse.Include;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives the includes of renamed items their new names. Call it on a worker. */
public final class IncludeRewrites {
  private IncludeRewrites() {}

  /**
   * Returns a change for each item that keeps its name and includes a renamed one. It looks into
   * secrets too, so the caller must be authorized for an item before its name is shown.
   */
  public static List<ItemChange> ofOtherItems(
      State state, String namespace, Renaming renaming, Secrets secrets) {
    ItemEdit edit =
        current ->
            new ItemVersion(apply(current, renaming), current.metadata(), 0, Validation.SCHEMAS);
    var planner = new Planner(secrets);
    List<ItemChange> changes = new ArrayList<>();
    for (var item : ConfigPages.page(state, namespace, "", "", Integer.MAX_VALUE).items()) {
      String name = item.name();
      try {
        Content content = planner.decrypt(state, namespace, name, Content.of(item.node()));
        if (!renaming.moves(name)
            && (!outdated(name, content, renaming).isEmpty()
                || SpringImports.check(state, namespace, name, content, renaming) != null)) {
          changes.add(new ItemChange(name, edit));
        }
      } catch (SecretException _) {
        // A damaged secret must not block every rename. The check fails for those who read it.
      }
    }
    return changes;
  }

  /**
   * Returns an item's content with the new names in its includes, and no other byte changed. This
   * replaces text and then compares the meaning, so it works in every format.
   *
   * @throws dev.muster.error.MusterException if the replacement has another effect, as when a name
   *     needs quotes or is an alias, or if the item would lose one of its {@link SpringImports}
   */
  static Content apply(CurrentItem current, Renaming renaming) {
    String item = current.name();
    Content content = current.plaintext();
    Rejected.throwIfPresent(
        SpringImports.check(current.state(), current.namespace(), item, content, renaming));
    List<Include> outdated = outdated(item, content, renaming);
    String text = content.text();
    if (outdated.isEmpty() || text == null) {
      return content;
    }
    for (Include include : outdated) {
      Matcher name = wholeName(include.item()).matcher(text);
      if (name.find(startOfLine(text, include.line()))) {
        String newName = renaming.newName(include.item());
        text = text.substring(0, name.start()) + newName + text.substring(name.end());
      }
    }
    Content rewritten = content.withText(text);
    if (!meaning(item, content, renaming::apply).equals(meaning(item, rewritten, name -> name))) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "Item '%s' includes a renamed item at line %d, and that text cannot be replaced with the new name. Put the name in quotes there, without an alias or escapes, and rename again."
                  .formatted(item, outdated.getFirst().line()),
              Map.of("item", item))
          .toException();
    }
    return rewritten;
  }

  /** Matches a name, but not a part of a longer one. */
  private static Pattern wholeName(String name) {
    return Pattern.compile("(?<![\\w./-])" + Pattern.quote(name) + "(?![\\w./-])");
  }

  private static int startOfLine(String text, int line) {
    int start = 0;
    for (int i = 1; i < line; i++) {
      start = Math.max(start, text.indexOf('\n', start) + 1);
    }
    return start;
  }

  private static List<Include> outdated(String item, Content content, Renaming renaming) {
    return content.contains("include")
        ? parse(item, content).sections().stream()
            .flatMap(section -> section.includes().stream())
            .filter(include -> renaming.moves(include.item()))
            .toList()
        : List.of();
  }

  /** Returns the includes, keys and values of an item, in a form that can be compared. */
  private static List<List<?>> meaning(String item, Content content, UnaryOperator<String> names) {
    ParsedItem parsed = parse(item, content);
    List<List<?>> meaning = new ArrayList<>();
    parsed.forEach((key, property) -> meaning.add(List.of(key, property.value())));
    parsed.sections().stream()
        .flatMap(section -> section.includes().stream())
        .forEach(include -> meaning.add(List.of(names.apply(include.item()), include.optional())));
    return meaning;
  }

  /** Some files are valid only by Spring's rules. */
  static ParsedItem parse(String item, Content content) {
    ParsedItem parsed = ParsedItemCache.SHARED.parse(item, content);
    return parsed.error() == null
        ? parsed
        : ParsedItemCache.SHARED.forSpring(true).parse(item, content);
  }
}
