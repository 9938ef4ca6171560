package dev.muster.cli.sync;

import dev.muster.format.Property;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns an application's flat properties into the values that a template sees. */
final class TemplateValues {
  private final Templates.Data data;

  TemplateValues(Templates.Data data) {
    this.data = data;
  }

  /** Returns a key's text, Boolean or list, or null if it has none. */
  @Nullable Object get(String key) {
    Property property = data.property(key);
    if (property != null) {
      return property.kind() == Property.ValueKind.EMPTY_SEQUENCE
          ? List.of()
          : typed(property.value());
    }
    List<Object> elements =
        namesAfter(key + "[")
            .filter(index -> index.matches("0|[1-9][0-9]{0,8}"))
            .map(Integer::valueOf)
            .sorted()
            .map(index -> element(key + "[" + index + "]"))
            .toList();
    return elements.isEmpty() ? null : elements;
  }

  /** Returns a Boolean if possible, because the text "false" would be true in a condition. */
  static Object typed(String text) {
    return text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
  }

  /** Returns a list's element or one of its fields, which can also be a mapping. */
  private Object element(String key) {
    return Objects.requireNonNullElseGet(get(key), () -> fields(key));
  }

  private Map<String, Object> fields(String key) {
    Map<String, Object> fields = new TreeMap<>();
    namesAfter(key + ".").forEach(name -> fields.put(name, element(key + "." + name)));
    return fields;
  }

  /** Returns the next segment of each key with a prefix. */
  private Stream<String> namesAfter(String prefix) {
    return data.keys().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.substring(prefix.length()).split("[.\\[\\]]", 2)[0])
        .distinct();
  }
}
