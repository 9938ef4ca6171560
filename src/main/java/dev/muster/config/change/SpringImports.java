package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.effective.parse.ListProperty;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.effective.search.Folders;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a rename from cutting a {@code spring.config.import} off from its file or folder. Config
 * Server's clients get no error for a missing import. It is not rewritten like an include, because
 * it is relative to its own file, and also stands for the files of each profile.
 */
final class SpringImports {
  private SpringImports() {}

  /** Returns the rejection of a rename after which an item would miss an import, or null. */
  static @Nullable Rejected check(
      State state, String namespace, String item, Content content, Renaming renaming) {
    if (!content.contains("import")) {
      return null;
    }
    String newItem = renaming.apply(item);
    for (Section section : IncludeRewrites.parse(item, content).sections()) {
      List<String> importedAfter = imports(newItem, section.properties());
      for (String imported : imports(item, section.properties())) {
        if (exists(state, namespace, imported)
            && !importedAfter.contains(renaming.apply(imported))) {
          return new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "Item '%s' would lose '%s', which it names in %s. First add the location that it will have, relative to the importing file, or replace the import with muster.include."
                  .formatted(item, imported, Section.SPRING_IMPORT),
              Map.of("item", item));
        }
      }
    }
    return null;
  }

  /** Returns the files and folders that a section imports if its item has the given name. */
  private static List<String> imports(String item, Map<String, Property> properties) {
    String folder = item.substring(0, item.lastIndexOf('/') + 1);
    List<String> imports = new ArrayList<>();
    for (String key : ListProperty.keys(properties, Section.SPRING_IMPORT)) {
      String value = Objects.requireNonNull(properties.get(key)).value();
      for (String location : ListProperty.split(value.replace(';', ','))) {
        List<String> path = Folders.segments(folder + location.replaceFirst("^optional:", ""));
        if (path != null) {
          imports.add(String.join("/", path));
        }
      }
    }
    return imports;
  }

  /** An import is any text, such as a URL, so it cannot be parsed as an item's name. */
  private static boolean exists(State state, String namespace, String imported) {
    Node node = state.tree().find(NamespaceNodes.configs(namespace));
    for (String name : imported.split("/", -1)) {
      node = node == null ? null : node.children().get(name);
    }
    return node != null;
  }
}
