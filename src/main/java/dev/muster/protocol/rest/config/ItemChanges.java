package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.service.Call;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.JoinedLines;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decodes proposed content: a raw body, or the {@code changes} field of a JSON body. */
public final class ItemChanges {
  public static final String FIELD = "changes";

  static final String CHARSET_RULE = "must be a charset name, such as ISO-8859-1 or GBK";

  private ItemChanges() {}

  /** Converts one change. {@code field} is its location in the body, for error messages. */
  @FunctionalInterface
  public interface Reader<C, T> {
    T read(C change, String item, String field);
  }

  /**
   * Converts the changes in order.
   *
   * @param itemOf returns the item that a change names
   * @throws MusterException if an item name is missing or repeated
   */
  public static <C, T> List<T> read(
      List<@Nullable C> changes, Function<C, @Nullable String> itemOf, Reader<C, T> reader) {
    List<T> read = new ArrayList<>();
    Set<String> items = new HashSet<>();
    for (int i = 0; i < changes.size(); i++) {
      C change = changes.get(i);
      String item = change == null ? null : itemOf.apply(change);
      String field = FIELD + "[" + i + "]";
      if (change == null || item == null) {
        throw new MusterException(ErrorCode.MISSING_FIELD, "Each change requires the field 'item'.")
            .with("field", field + ".item");
      }
      if (!items.add(item)) {
        throw MusterException.invalidField(field + ".item", "names an item that is already listed");
      }
      read.add(reader.read(change, item, field));
    }
    return read;
  }

  /** Returns content with a validated type. A null type is inferred from the item name. */
  public static Content content(String item, @Nullable String type, Bytes data) {
    return Content.of(type == null ? MediaTypes.DEFAULT : MediaTypes.check(type), item, data);
  }

  /**
   * Returns content whose type declares a charset.
   *
   * @param field names the charset in an error
   */
  public static Content content(
      String item, @Nullable String type, Bytes data, String charset, String field) {
    try {
      String checked = type == null ? MediaTypes.DEFAULT : MediaTypes.check(type);
      return Content.of(withCharset(item, checked, charset), item, data);
    } catch (FormatException unsupported) {
      throw MusterException.invalidField(field, CHARSET_RULE);
    }
  }

  /**
   * Adds a charset to a type. Content with a charset is text, even if its name does not say so.
   *
   * @throws FormatException if the charset is not supported
   */
  static String withCharset(String item, String type, String charset) {
    String textType =
        type.equals(MediaTypes.DEFAULT)
            ? Content.inferType(item).orElse(Format.TEXT.contentType())
            : type;
    return TextEncoding.withCharset(textType, TextEncoding.forName(charset).name());
  }

  /** Returns content from a JSON string. It is stored as UTF-8, whatever charset its type had. */
  public static Content text(String item, @Nullable String type, String text) {
    String utf8Type =
        type == null ? null : type.replaceFirst("(?i)charset=(?!\"?utf-?8)[^;]*", "charset=utf-8");
    return content(item, utf8Type, Bytes.utf8(text));
  }

  /** Like {@link #rawBody}, but refuses a file from which curl has removed the line breaks. */
  public static Uni<Content> wholeFile(
      Call call, ItemKey key, CharsetParam charset, JoinedLines joinedLines) {
    Uni<Content> body = rawBody(key, charset);
    return MediaTypes.isCurlDefault(ConfigHttp.contentType())
        ? body.flatMap(content -> joinedLines.check(call, key, content))
        : body;
  }

  /** Reads the current request's body as the content of an item. */
  public static Uni<Content> rawBody(ItemKey key, CharsetParam charset) {
    String type = charset.contentType(key.name());
    return Bodies.bytes(context(), Limits.NODE_DATA_BYTES_MAX)
        .map(bytes -> Content.of(type, key.name(), Bytes.wrap(bytes)));
  }
}
