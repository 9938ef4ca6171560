package dev.muster.config.effective.parse;

import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.PropertyKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** A reference to another item that becomes a layer. {@code name?} makes it optional. */
public record Include(String item, boolean optional, int line) {
  private static final String KEY = "muster.include";

  public static Include parse(String name, int line) {
    boolean optional = name.endsWith("?");
    return new Include(
        optional ? name.substring(0, name.length() - 1).strip() : name, optional, line);
  }

  /**
   * Removes {@code muster.include} from the properties and returns the items it names, in order.
   *
   * @throws FormatException if it is a mapping
   */
  static List<Include> extract(Map<String, Property> properties) {
    SortedMap<Integer, Property> elements = new TreeMap<>();
    for (String key : properties.keySet().stream().filter(Include::isKey).toList()) {
      Property property = Objects.requireNonNull(properties.remove(key));
      int index = PropertyKey.index(key.substring(KEY.length()));
      if (index < 0 && !key.equals(KEY)) {
        throw new FormatException(
            new Problem(
                property.line(), 0, "'" + KEY + "' must be a string or a list of item names."));
      }
      elements.put(index, property);
    }
    return elements.values().stream()
        .flatMap(element ->
            ListProperty.split(element.value()).stream().map(name -> parse(name, element.line())))
        .toList();
  }

  private static boolean isKey(String key) {
    return key.equals(KEY) || key.startsWith(KEY + ".") || key.startsWith(KEY + "[");
  }

  /** Returns the optional sibling for a profile: {@code db-prod.yaml} for {@code db.yaml}. */
  public Include forProfile(String profile) {
    return new Include(stem() + "-" + profile + item.substring(stem().length()), true, line);
  }

  /** Returns the item's name without its extension. */
  public String stem() {
    int dot = item.lastIndexOf('.');
    return dot > item.lastIndexOf('/') ? item.substring(0, dot) : item;
  }
}
