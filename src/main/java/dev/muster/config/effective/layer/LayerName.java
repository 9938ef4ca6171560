package dev.muster.config.effective.layer;

import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder and base name of a potential layer {@code folder/base+variant.extension}. The root
 * folder is "".
 */
public record LayerName(String folder, String base) {
  public static final String DEFAULTS = "application";

  /** The extensions that Spring Cloud Config Server reads, lowest precedence first. */
  public static final List<String> SPRING_EXTENSIONS = List.of("yaml", "yml", "xml", "properties");

  /** Formats that hold an application's settings, but that Muster does not merge. */
  private static final Set<String> UNMERGED_EXTENSIONS =
      Set.of("cfg", "env", "ini", "json5", "jsonc");

  /** Parses an item name. Returns null if its extension is not that of a layer. */
  public static @Nullable LayerName parse(String item) {
    int slash = item.lastIndexOf('/');
    int dot = item.lastIndexOf('.');
    if (dot <= slash + 1) {
      return null;
    }
    int plus = item.indexOf('+', slash + 1);
    LayerName name =
        new LayerName(
            item.substring(0, Math.max(0, slash)),
            item.substring(slash + 1, plus < 0 ? dot : Math.min(plus, dot)));
    return name.extensions(ClientSpec.EXTENSIONS).contains(extensionOf(item)) ? name : null;
  }

  /** Returns the text after the last dot, in lower case: an extension's case does not matter. */
  public static String extensionOf(String item) {
    return item.substring(item.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the children of a folder that have this base and one of the extensions, lowest
   * precedence first. {@code app.yaml} takes precedence over {@code app.YAML}.
   */
  public List<String> filesIn(Node parent, List<String> extensions) {
    List<String> namesakes = namesakesIn(parent, '.');
    List<String> files = new ArrayList<>();
    for (String extension : extensions) {
      for (String file : namesakes) {
        if (extension.equalsIgnoreCase(file.substring(base.length() + 1))
            && !files.contains(file)) {
          files.add(file);
        }
      }
    }
    return files;
  }

  /** Returns the children of a folder whose names start with this base and a separator, sorted. */
  public List<String> namesakesIn(Node parent, char separator) {
    // A submap of a persistent map is a new tree, which costs more than these lookups.
    String start = base + separator;
    List<String> names = new ArrayList<>(0);
    for (String next = parent.children().ceilingKey(start);
        next != null && next.startsWith(start);
        next = parent.children().higherKey(next)) {
      names.add(next);
    }
    return names;
  }

  /** Returns whether an item's file or one of its folders is named after an application. */
  public static boolean isNamedAfter(String item, String app) {
    String path = "/" + item + "/";
    return Stream.of("-", "+", ".", "/").anyMatch(end -> path.contains("/" + app + end));
  }

  /**
   * Returns why an item is no layer although only its extension prevents that, as for {@code
   * app.hocon} or {@code app.env}. Returns null for any other item.
   */
  public static @Nullable String misspelling(String item) {
    int dot = item.lastIndexOf('.');
    String start = item.substring(0, dot + 1);
    String extension = extensionOf(item);
    if (UNMERGED_EXTENSIONS.contains(extension)) {
      LayerName name = parse(start + "properties");
      return name == null || !name.isInPlace()
          ? null
          : ("%s is not a layer of any application, so clients can only read it as a single item."
                  + " To merge its values, %s.")
              .formatted(
                  item,
                  extension.equals("env")
                      ? "use muster run --env-file " + item
                      : "convert it to " + start + "properties");
    }
    String intended = start + "conf";
    return !extension.equals("hocon") || parse(intended) == null
        ? null
        : "%s is not a layer of any application. Rename it to %s.".formatted(item, intended);
  }

  /** Returns the names that differ from a layer's only by an extension of higher precedence. */
  public static List<String> overridingNames(String item) {
    LayerName name = parse(item);
    // With another extension, a very long name might not be a valid path.
    if (name == null || !name.isInPlace() || item.length() > Limits.PATH_BYTES_MAX / 4) {
      return List.of();
    }
    String start = item.substring(0, item.lastIndexOf('.') + 1);
    return ClientSpec.EXTENSIONS.stream()
        .dropWhile(extension -> !extension.equals(extensionOf(item)))
        .map(extension -> start + extension)
        .filter(other -> !other.equals(item))
        .toList();
  }

  /** Returns whether an item has an extension that Spring Cloud Config Server reads. */
  public static boolean isSpring(String item) {
    return SPRING_EXTENSIONS.contains(extensionOf(item));
  }

  /**
   * Returns whether an application finds this name without an include, an import or a search path.
   */
  public boolean isInPlace() {
    return folder.isEmpty() || profileAfter(DEFAULTS) != null || profileAfter(folder) != null;
  }

  /** Returns the names of the applications' layers without a profile, lowest precedence first. */
  public static List<LayerName> of(List<String> apps) {
    List<String> bases =
        Stream.concat(Stream.of(DEFAULTS), apps.stream())
            .filter(base -> !base.contains("/"))
            .distinct()
            .toList();
    return Stream.concat(Stream.of(""), apps.stream())
        .flatMap(folder -> bases.stream().map(base -> new LayerName(folder, base)))
        .toList();
  }

  /** Returns this name in the folder with a prefix, which is empty or ends in a slash. */
  public LayerName below(String prefix) {
    return prefix.isEmpty() ? this : new LayerName((prefix + folder).replaceFirst("/$", ""), base);
  }

  public LayerName forProfile(String profile) {
    return new LayerName(folder, base + "-" + profile);
  }

  /**
   * Returns the profile if the base is {@code name-profile}, "" if it is {@code name}, else null.
   */
  public @Nullable String profileAfter(String name) {
    if (base.equals(name)) {
      return "";
    }
    String rest = base.startsWith(name + "-") ? base.substring(name.length() + 1) : "";
    return ClientSpec.isProfile(rest) ? rest : null;
  }

  /**
   * Returns the extensions that apply to this name: {@code application.conf} is HOCON, {@code
   * nginx.conf} is not.
   */
  public List<String> extensions(List<String> requested) {
    return profileAfter(DEFAULTS) != null
        ? requested
        : requested.stream().filter(extension -> !extension.equals("conf")).toList();
  }

  /** Returns the item name of a file in this folder. */
  public String resolve(String file) {
    return folder.isEmpty() ? file : folder + "/" + file;
  }
}
