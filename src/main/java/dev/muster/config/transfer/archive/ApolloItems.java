package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.format.edit.PropertyText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts an Apollo namespace file to its text. In every format, the file is a JSON array of items
 * with {@code key}, {@code value}, {@code comment} and {@code lineNum}. A properties namespace has
 * one item per property and an item without a key for every other line. Other formats have a single
 * item with the key {@code content}. Older portals exported the text itself.
 */
final class ApolloItems {

  private static final String CONTENT = "content";

  /** An Apollo item. Missing fields are empty. */
  private static final class Item {
    private String key = "";
    private String value = "";
    private String comment = "";
    private long line;
    private boolean hasFields;

    void readField(String name, JsonStream member) throws IOException {
      switch (name) {
        case "key" -> key = text(member.text());
        case "value" -> value = text(member.text());
        case "comment" -> comment = text(member.text());
        case "lineNum" -> line = member.number(0);
        default -> {}
      }
    }

    private String text(@Nullable String text) {
      hasFields = true;
      return text == null ? "" : text;
    }
  }

  private ApolloItems() {}

  /**
   * Returns the text of a namespace.
   *
   * @throws TransferException if a properties file starts like an item array but is malformed
   */
  static byte[] text(String file, byte[] content) {
    if (!looksLikeItems(content)) {
      return content;
    }
    if (file.endsWith(ApolloNames.PROPERTIES)) {
      return toProperties(parseItems(file, content)).getBytes(StandardCharsets.UTF_8);
    }
    List<Item> items;
    try {
      items = parseItems(file, content);
    } catch (TransferException e) {
      return content; // This is a JSON or YAML text that only starts like an item array.
    }
    return items.size() == 1 && items.get(0).key.equals(CONTENT)
        ? items.get(0).value.getBytes(StandardCharsets.UTF_8)
        : content;
  }

  /**
   * Returns whether the file is blank or has no items. In a JSON file, {@code []} counts as
   * content.
   */
  static boolean isEmpty(String file, byte[] content) {
    String text = new String(content, StandardCharsets.UTF_8).strip();
    return text.isEmpty() || (!file.endsWith(".json") && text.matches("\\[\\s*]"));
  }

  static boolean looksLikeItems(byte[] content) {
    int bracket = skipWhitespace(content, 0);
    if (bracket == content.length || content[bracket] != '[') {
      return false;
    }
    int next = skipWhitespace(content, bracket + 1);
    return next < content.length && (content[next] == '{' || content[next] == ']');
  }

  private static int skipWhitespace(byte[] content, int from) {
    int offset = from;
    while (offset < content.length && Character.isWhitespace(content[offset])) {
      offset++;
    }
    return offset;
  }

  private static List<Item> parseItems(String file, byte[] content) {
    List<Item> items = new ArrayList<>();
    JsonStream.read(
        file,
        content,
        json ->
            json.forEachElement(element -> {
              Item item = new Item();
              if (element.isObject()) {
                element.forEachMember(item::readField);
              }
              if (!item.hasFields) {
                throw new TransferException(
                    file, "Apollo's item [" + items.size() + "] has neither key nor value.");
              }
              items.add(item);
            }));
    items.sort(Comparator.comparingLong(item -> item.line));
    return items;
  }

  private static String toProperties(List<Item> items) {
    StringBuilder out = new StringBuilder();
    for (Item item : items) {
      if (item.key.isEmpty() || !item.comment.isEmpty()) {
        item.comment.lines().forEach(line -> out.append(comment(line)).append('\n'));
      }
      if (!item.key.isEmpty()) {
        out.append(PropertyText.line(item.key, item.value)).append('\n');
      } else if (item.comment.isEmpty()) {
        out.append('\n');
      }
    }
    return out.toString();
  }

  /** Adds a comment marker, which Apollo omits from the comment of a property. */
  private static String comment(String line) {
    return line.isBlank() || line.startsWith("#") || line.startsWith("!") ? line : "# " + line;
  }
}
