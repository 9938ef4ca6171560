package dev.muster.protocol.rest.config;

import dev.muster.config.item.Content;
import dev.muster.core.Bytes;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The field {@code changes} of a body: what items shall become, each named once. */
public final class ItemChanges {
  public static final String FIELD = "changes";

  private ItemChanges() {}

  /** What a change of an item means. */
  @FunctionalInterface
  public interface Reader<C, T> {
    /**
     * Reads it.
     *
     * @param field where the change is in the body
     */
    T read(C change, String item, String field);
  }

  /**
   * Reads them all, in their order.
   *
   * @param itemOf tells the item that a change names
   * @throws ServiceException if one names no item, or one that another has named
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
        throw new ServiceException(
                ErrorCode.MISSING_FIELD, "Each change requires the field 'item'.")
            .with("field", field + ".item");
      }
      if (!items.add(item)) {
        throw ServiceException.invalidField(
            field + ".item", "names an item that is already listed");
      }
      read.add(reader.read(change, item, field));
    }
    return read;
  }

  /**
   * What an item shall hold.
   *
   * @param type as of a PUT: absent for what the name stands for
   */
  public static Content content(String item, @Nullable String type, Bytes data) {
    return Content.of(type == null ? MediaTypes.DEFAULT : MediaTypes.check(type), item, data);
  }

  /** Returns content from a JSON string. It is stored as UTF-8, whatever charset its type had. */
  public static Content text(String item, @Nullable String type, String text) {
    String utf8Type =
        type == null ? null : type.replaceFirst("(?i)charset=(?!\"?utf-?8)[^;]*", "charset=utf-8");
    return content(item, utf8Type, Bytes.utf8(text));
  }
}
