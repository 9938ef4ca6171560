package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.PropertyKey;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Flattens YAML as Spring Boot does, with the same parser. That is YAML 1.1, where {@code off} is a
 * boolean and {@code 010} is 8. A key that is not a string is put in brackets.
 */
public final class SpringYaml {
  private static final Set<Tag> TYPED = Set.of(Tag.BOOL, Tag.INT, Tag.FLOAT);

  private final Scalars scalars = new Scalars();
  private final SizeCounter count = new SizeCounter();

  private SpringYaml() {}

  /**
   * Returns the properties of each non-empty document, with the positions of their values.
   *
   * @throws FormatException if the text is malformed or exceeds a limit
   */
  public static List<Map<String, Property>> read(SourceText source) {
    try {
      return ParseLimit.call(source, () -> new SpringYaml().documents(source.text()));
    } catch (MarkedYAMLException e) {
      Mark mark = e.getProblemMark();
      String message = ParserMessages.of(e.getProblem());
      throw new FormatException(
          mark == null ? new Problem(0, 0, message) : Problem.at(span(mark), message));
    } catch (YAMLException e) {
      throw new FormatException(ParserMessages.of(e.getMessage()));
    }
  }

  private List<Map<String, Property>> documents(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(FormatLimits.VALUES_MAX);
    options.setNestingDepthLimit(FormatLimits.DEPTH_MAX);
    var composer =
        new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options);
    List<Map<String, Property>> documents = new ArrayList<>();
    while (composer.checkNode()) {
      Node root = composer.getNode();
      Map<String, Property> properties = new LinkedHashMap<>();
      if (!root.getTag().equals(Tag.NULL)) {
        flatten(root instanceof MappingNode ? "" : "document", root, 0, properties);
      }
      if (!properties.isEmpty()) {
        documents.add(properties);
      }
    }
    return documents;
  }

  private void flatten(String key, Node node, int depth, Map<String, Property> into) {
    Span span = span(node.getStartMark());
    count.add(1, depth, span);
    count.addChars(key.length(), span);
    if (node instanceof MappingNode mapping) {
      members(mapping, depth)
          .forEach((name, value) -> flatten(join(key, name), value, depth + 1, into));
    } else if (node instanceof SequenceNode sequence && !sequence.getValue().isEmpty()) {
      for (int i = 0; i < sequence.getValue().size(); i++) {
        flatten(key + "[" + i + "]", sequence.getValue().get(i), depth + 1, into);
      }
    } else {
      Object value = node instanceof ScalarNode scalar ? value(scalar) : "";
      ValueKind kind = node instanceof ScalarNode ? kind(value) : ValueKind.EMPTY_SEQUENCE;
      into.put(key, new Property(key, value.toString(), kind, span.line(), span.column()));
    }
  }

  /** Applies merge keys here instead of in the library, so that they count towards the limits. */
  private Map<String, Node> members(MappingNode mapping, int depth) {
    Span span = span(mapping.getStartMark());
    count.add(0, depth, span); // A mapping may merge itself.
    Map<String, Node> members = new LinkedHashMap<>();
    Set<String> ownKeys = new HashSet<>();
    for (NodeTuple member : mapping.getValue()) {
      Node value = member.getValueNode();
      if (member.getKeyNode().getTag().equals(Tag.MERGE)) {
        for (Node other : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
          if (!(other instanceof MappingNode merged)) {
            throw problem(other, "The merge key << takes a mapping or a sequence of mappings.");
          }
          Map<String, Node> inherited = members(merged, depth + 1);
          count.add(1L + inherited.size(), depth, span);
          inherited.forEach(members::putIfAbsent);
        }
      } else {
        String name = name(member.getKeyNode(), depth);
        if (!ownKeys.add(name)) {
          throw problem(member.getKeyNode(), "Duplicate key '" + ParseStrings.shorten(name) + "'.");
        }
        members.put(name, value);
      }
    }
    return members;
  }

  private String name(Node key, int depth) {
    if (key instanceof ScalarNode scalar) {
      Object name = value(scalar);
      return name instanceof String text ? text : "[" + name + "]";
    }
    count.add(1, depth, span(key.getStartMark()));
    if (key instanceof SequenceNode list) { // YAML parses an unquoted key [a.b] as a list.
      return "[" + list.getValue().stream().map(item -> name(item, depth + 1)).toList() + "]";
    }
    throw problem(key, "A key must not be a mapping. Quote text that starts with '{'.");
  }

  private Object value(ScalarNode scalar) {
    String text = scalar.getValue();
    Tag tag = scalar.getTag();
    count.addChars(text.length(), span(scalar.getStartMark()));
    ParseStrings.requirePairedSurrogates(text, span(scalar.getStartMark()));
    if (tag.equals(Tag.NULL)) {
      return "";
    }
    if (text.isEmpty() && tag.getValue().startsWith("!")) {
      return ParseStrings.shorten(tag.getValue()); // YAML parses an unquoted !prod as a tag.
    }
    Object typed =
        TYPED.contains(tag) && text.length() <= FormatLimits.NUMBER_CHARS_MAX
            ? scalars.construct(scalar)
            : null;
    return typed == null ? text : typed;
  }

  private static ValueKind kind(Object value) {
    if (value instanceof Double number) {
      return Double.isFinite(number) ? ValueKind.DECIMAL : ValueKind.STRING;
    }
    if (value instanceof Number) {
      return ValueKind.INTEGER;
    }
    return value instanceof Boolean ? ValueKind.BOOLEAN : ValueKind.STRING;
  }

  private static String join(String parent, String name) {
    return name.isEmpty() ? parent : PropertyKey.join(parent, name);
  }

  private static FormatException problem(Node node, String message) {
    return new FormatException(span(node.getStartMark()), message);
  }

  private static Span span(Mark mark) {
    return new Span(mark.getIndex(), mark.getIndex(), mark.getLine() + 1, mark.getColumn() + 1);
  }

  /** The library's conversion of booleans and numbers. */
  private static final class Scalars extends SafeConstructor {
    Scalars() {
      super(new LoaderOptions());
    }

    @Nullable Object construct(ScalarNode scalar) {
      try {
        return getConstructor(scalar).construct(scalar);
      } catch (NumberFormatException malformed) {
        return null;
      }
    }
  }
}
