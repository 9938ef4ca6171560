package dev.muster.config.effective.parse;

import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.SourceText;
import dev.muster.format.parse.SpringProperties;
import dev.muster.format.parse.SpringYaml;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses items as Spring Cloud Config Server parses files. */
public final class SpringItems {
  /** Spring Boot's activation key before version 2.4. Later clients fail if they receive it. */
  private static final Pattern LEGACY_ACTIVATION = Pattern.compile("^spring\\.profiles(?=$|\\[)");

  private SpringItems() {}

  /** Parses an item. Formats that only {@code muster.include} can name follow Muster's rules. */
  static ParsedItem parse(String item, Content content) {
    Format format =
        content.isOpaque() ? Format.ofName(item).orElse(Format.BINARY) : content.format(item);
    int bytes = content.data().length();
    try {
      return switch (format) {
        case YAML -> of(SpringYaml.read(SourceText.decode(content.utf8())), bytes);
        case PROPERTIES -> of(SpringProperties.read(SourceText.decode(content.utf8())), bytes);
        case XML -> of(readXml(content), bytes);
        default -> ParsedItem.of(item, content);
      };
    } catch (FormatException e) {
      return new ParsedItem(List.of(), e.problems().get(0), ConfigSize.of(bytes, List.of()));
    }
  }

  /** An opaque file cannot declare a charset, so only its XML declaration names one. */
  private static List<Map<String, Property>> readXml(Content content) {
    return content.isOpaque()
        ? SpringProperties.readXml(content.data().array())
        : SpringProperties.readXml(SourceText.decode(content.utf8()));
  }

  private static ParsedItem of(List<Map<String, Property>> documents, int bytes) {
    if (documents.size() > EffectiveLimits.LAYERS_MAX) {
      throw new FormatException(
          "An item may have at most " + EffectiveLimits.LAYERS_MAX + " documents.");
    }
    List<Section> sections = new ArrayList<>();
    ConfigSize size = ConfigSize.of(bytes, List.of());
    for (Map<String, Property> document : documents) {
      Map<String, Property> properties = new LinkedHashMap<>();
      document.forEach((key, property) ->
          properties.put(
              LEGACY_ACTIVATION.matcher(key).replaceFirst("spring.config.activate.on-profile"),
              property));
      List<Include> includes = Include.extract(properties);
      // The activation keys stay. A client first fetches the default profile, keeps that response,
      // and needs them to drop the documents that its actual profiles do not activate.
      Activation activation = Activation.extract(new LinkedHashMap<>(properties));
      sections.add(
          new Section(activation, List.of(), Collections.unmodifiableMap(properties), includes));
      size = size.plus(ConfigSize.of(0, document.values()));
    }
    return new ParsedItem(
        sections.isEmpty() ? List.of(Section.EMPTY) : List.copyOf(sections), null, size);
  }
}
