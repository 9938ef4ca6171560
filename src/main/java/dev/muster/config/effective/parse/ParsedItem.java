package dev.muster.config.effective.parse;

import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Content;
import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.Value;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.EnvFile;
import dev.muster.format.parse.PropertyView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An item parsed as a layer: its sections in source order, or none and an error.
 *
 * @param envText its text if it was parsed as a {@code .env} file
 */
public record ParsedItem(
    List<Section> sections, @Nullable Problem error, ConfigSize size, @Nullable String envText) {
  public static final ParsedItem EMPTY =
      new ParsedItem(List.of(Section.EMPTY), null, ConfigSize.NONE);

  public ParsedItem(List<Section> sections, @Nullable Problem error, ConfigSize size) {
    this(sections, error, size, null);
  }

  /** Parses a {@code .env} file, in which no key selects profiles or other layers. */
  public static ParsedItem ofEnvFile(Content content) {
    int bytes = content.data().length();
    try {
      EnvFile file = EnvFile.parse(content.utf8());
      var section = new Section(Activation.ALWAYS, List.of(), file.properties(), List.of());
      return new ParsedItem(
          List.of(section), null, ConfigSize.of(bytes, section.properties().values()), file.text());
    } catch (FormatException e) {
      return new ParsedItem(List.of(), e.problems().get(0), ConfigSize.of(bytes, List.of()));
    }
  }

  static ParsedItem of(String item, Content content) {
    int bytes = content.data().length();
    try {
      List<Section> sections = new ArrayList<>();
      ConfigSize size = ConfigSize.of(bytes, List.of());
      for (Document document : Document.parseAll(content.format(item), content.utf8())) {
        require(
            document.root() instanceof Value.Mapping,
            document,
            "A layer must be a mapping of keys to values.");
        Map<String, Property> properties = PropertyView.byEffectiveKey(document);
        sections.addAll(Section.of(properties));
        size = size.plus(ConfigSize.of(0, properties.values()));
        require(
            sections.size() <= EffectiveLimits.LAYERS_MAX,
            document,
            "An item may have at most "
                + EffectiveLimits.LAYERS_MAX
                + " documents and profile sections.");
        if (size.chars() > EffectiveLimits.LAYERS_CHARS_MAX) {
          break; // The item is too large for any configuration, which the layer search reports.
        }
      }
      return new ParsedItem(
          sections.isEmpty() ? List.of(Section.EMPTY) : List.copyOf(sections), null, size);
    } catch (FormatException e) {
      return new ParsedItem(List.of(), e.problems().get(0), ConfigSize.of(bytes, List.of()));
    }
  }

  private static void require(boolean condition, Document document, String message) {
    if (!condition) {
      throw new FormatException(new Problem(document.root().span().line(), 0, message));
    }
  }

  /**
   * Returns the sections without a prefix, then those with an active one. As in SmallRye, a later
   * profile wins, and {@code %a.key} wins over {@code %a,b.key}.
   */
  public List<Section> lowestFirst(List<String> active) {
    return sections.stream()
        .filter(section -> section.prefix().isEmpty() || section.rank(active) >= 0)
        .sorted(
            Comparator.<Section>comparingInt(section -> section.rank(active))
                .thenComparingInt(section -> -section.prefix().size()))
        .toList();
  }

  /** Returns whether a section includes or imports another item. */
  public boolean namesOtherItems() {
    return sections.stream()
        .anyMatch(section ->
            !section.includes().isEmpty()
                || !ListProperty.keys(section.properties(), Section.SPRING_IMPORT).isEmpty());
  }

  /**
   * Returns the properties of the sections that have a {@linkplain Section#condition condition}.
   */
  public Map<String, Property> propertiesUnder(String condition) {
    Map<String, Property> properties = new HashMap<>();
    sections.stream()
        .filter(section -> section.condition().equals(condition))
        .forEach(section -> properties.putAll(section.properties()));
    return properties;
  }

  /** Visits the properties of all sections with their effective keys. */
  public void forEach(BiConsumer<String, Property> action) {
    sections.forEach(section -> section.properties().forEach(action));
  }

  /** Returns the position of one of this item's sections, or 0 for {@link Section#EMPTY}. */
  public int indexOf(Section section) {
    return IntStream.range(0, sections.size())
        .filter(i -> sections.get(i) == section)
        .findFirst()
        .orElse(0);
  }
}
