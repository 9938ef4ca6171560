package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.Sequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses YAML 1.2 with the core schema. Values are built from parser events, so that each has a
 * position and aliases count towards the limits at their expanded size.
 *
 * <p>Merge keys ({@code <<}) from YAML 1.1 are supported because they are widely used. A mapping's
 * own keys win, then those of the first merged mapping.
 */
final class YamlReader {
  private static final LoadSettings SETTINGS =
      LoadSettings.builder().setCodePointLimit(FormatLimits.CONTENT_BYTES_MAX + 1).build();

  /**
   * Finds a character that looks like a space, in a place where a space would be syntax: after
   * indentation or an indicator, or before a comment or the end of a line.
   */
  private static final Pattern FALSE_SPACE =
      Pattern.compile(
          "(?m)[\\p{Zs}\\u200B&&[^ ]](?:(?<=^.|[\\s:,\\[{].|(?:^|\\s)-.)|(?=[\\s#]|$))");

  /** A value with its node count, length and depth after expanding aliases. */
  private record SizedValue(Value value, int size, long chars, int depth) {}

  private final SourceText source;
  private final int @Nullable [] offsets;
  private final Iterator<Event> events;
  private final SizeCounter count =
      new SizeCounter("keys and values together, with aliases expanded");
  private final Map<Anchor, SizedValue> anchors = new HashMap<>();
  private final Set<Anchor> openAnchors = new HashSet<>();

  private YamlReader(SourceText source) {
    this.source = source;
    this.offsets = offsets(source.text());
    this.events = new Parse(SETTINGS).parseString(source.text()).iterator();
  }

  /** Returns the documents of the stream, except those with only comments or whitespace. */
  static List<Value> read(SourceText source) {
    YamlReader reader = new YamlReader(source);
    try {
      return reader.documents();
    } catch (MarkedYamlEngineException e) {
      throw new FormatException(reader.problem(e));
    } catch (ReaderException e) {
      throw source.error(
          reader.offset(e.getPosition()),
          String.format("YAML does not allow the character U+%04X.", e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw source.error(0, ParserMessages.of(e.getMessage()));
    }
  }

  private Problem problem(MarkedYamlEngineException e) {
    Optional<Mark> mark = e.getProblemMark().or(e::getContextMark);
    String problem = String.valueOf(e.getProblem() == null ? e.getMessage() : e.getProblem());
    String context = e.getContext() == null ? "" : e.getContext() + ", ";
    int offset = mark.map(Mark::getIndex).map(this::offset).orElse(0);
    if (problem.contains("(TAB)")) {
      offset = firstTab(offset);
    }
    Matcher space = FALSE_SPACE.matcher(source.text()).region(0, source.lineEnd(offset));
    String hint = space.find() ? " " + falseSpaceAt(space.start()) : "";
    return source.problem(offset, ParserMessages.of(context + problem) + hint);
  }

  private Problem falseSpaceAt(int offset) {
    return source.problem(
        offset,
        "U+%04X looks like a space, but YAML reads it as text. Replace it, or quote the value."
            .formatted((int) source.text().charAt(offset)));
  }

  /** Implements {@link Syntax#findFalseSpace}. */
  static @Nullable Problem findFalseSpace(String text) {
    Matcher space = FALSE_SPACE.matcher(text);
    if (!space.find()) {
      return null;
    }
    YamlReader reader = new YamlReader(new SourceText(text));
    try {
      while (reader.events.hasNext()) {
        if (reader.events.next() instanceof ScalarEvent scalar && scalar.isPlain()) {
          Span span = reader.span(scalar);
          if (space.region(span.start(), span.end()).find()) {
            return reader.falseSpaceAt(space.start());
          }
        }
      }
      return null;
    } catch (YamlEngineException malformed) {
      return null;
    }
  }

  /**
   * Returns the offset of a tab in the line's indentation, if any. The parser may report a later
   * position.
   */
  private int firstTab(int offset) {
    int start = source.lineStart(source.lineOf(offset));
    int tab = source.text().indexOf('\t', start);
    boolean indents = tab >= 0 && tab <= offset && source.text().substring(start, tab).isBlank();
    return indents ? tab : offset;
  }

  private List<Value> documents() {
    List<Value> documents = new ArrayList<>();
    while (events.hasNext()) {
      if (events.next().getEventId() == Event.ID.DocumentStart) {
        anchors.clear();
        Value root = node(events.next(), 0).value();
        if (root.span().end() > root.span().start()) {
          documents.add(root);
        }
      }
    }
    return documents;
  }

  private SizedValue node(Event event, int depth) {
    if (event instanceof AliasEvent alias) {
      return resolveAlias(alias, depth);
    }
    Span start = span(event);
    count.add(1, depth, start);
    Optional<Anchor> anchor = ((NodeEvent) event).getAnchor();
    anchor.ifPresent(name -> {
      anchors.remove(name);
      openAnchors.add(name);
    });
    SizedValue result;
    if (event instanceof ScalarEvent scalar) {
      Scalar read = YamlScalars.read(scalar, start);
      count.addChars(read.text().length(), start);
      result = new SizedValue(read, 1, read.text().length(), 0);
    } else if (event instanceof SequenceStartEvent sequence) {
      result = sequence(sequence, start, depth);
    } else {
      result = mapping((MappingStartEvent) event, start, depth);
    }
    anchor.ifPresent(name -> {
      openAnchors.remove(name);
      anchors.put(name, result);
    });
    return result;
  }

  private SizedValue resolveAlias(AliasEvent alias, int depth) {
    Span span = span(alias);
    SizedValue target = anchors.get(alias.getAlias());
    if (target == null) {
      String name = "*" + alias.getAlias().getValue();
      throw new FormatException(
          span,
          openAnchors.contains(alias.getAlias())
              ? "The alias " + name + " is recursive."
              : "Undefined alias " + name + ".");
    }
    count.add(target.size(), depth + target.depth(), span);
    count.addChars(target.chars(), span);
    return target;
  }

  private SizedValue sequence(SequenceStartEvent start, Span span, int depth) {
    List<Value> items = new ArrayList<>();
    int size = 1;
    long chars = 0;
    int deepest = 0;
    Event event = events.next();
    while (event.getEventId() != Event.ID.SequenceEnd) {
      SizedValue item = node(event, depth + 1);
      items.add(item.value());
      size += item.size();
      chars += item.chars();
      deepest = Math.max(deepest, item.depth());
      event = events.next();
    }
    return new SizedValue(
        new Sequence(items, start.isFlow(), span.withEnd(end(event))), size, chars, deepest + 1);
  }

  private SizedValue mapping(MappingStartEvent start, Span span, int depth) {
    Map<String, Member> members = new LinkedHashMap<>();
    List<Mapping> merged = new ArrayList<>();
    int size = 1;
    long chars = 0;
    int deepest = 0;
    Event event = events.next();
    while (event.getEventId() != Event.ID.MappingEnd) {
      Span keySpan = span(event);
      boolean merge =
          event instanceof ScalarEvent scalar && scalar.isPlain() && scalar.getValue().equals("<<");
      String name = name(event, depth);
      SizedValue value = node(events.next(), depth + 1);
      size += value.size();
      chars += name.length() + value.chars();
      deepest = Math.max(deepest, value.depth());
      if (merge) {
        merge(value.value(), keySpan, merged);
      } else {
        Member first = members.get(name);
        if (first != null) {
          throw ParseStrings.duplicateKey(name, keySpan, first.name());
        }
        members.put(name, new Member(keySpan, value.value()));
      }
      event = events.next();
    }
    merged.forEach(source -> source.members().forEach(members::putIfAbsent));
    return new SizedValue(
        new Mapping(members, start.isFlow(), span.withEnd(end(event))), size, chars, deepest + 1);
  }

  private String name(Event event, int depth) {
    if (node(event, depth + 1).value() instanceof Scalar scalar) {
      return scalar.text();
    }
    throw new FormatException(
        span(event), "A key must be a scalar. Quote text that starts with '[' or '{'.");
  }

  private static void merge(Value value, Span span, List<Mapping> into) {
    List<Value> values = value instanceof Sequence sequence ? sequence.items() : List.of(value);
    for (Value element : values) {
      if (!(element instanceof Mapping mapping)) {
        throw new FormatException(
            span, "The merge key << takes a mapping or a sequence of mappings.");
      }
      into.add(mapping);
    }
  }

  private Span span(Event event) {
    int start = event.getStartMark().map(Mark::getIndex).map(this::offset).orElseThrow();
    return source.span(start, end(event));
  }

  private int end(Event event) {
    return event.getEndMark().map(Mark::getIndex).map(this::offset).orElseThrow();
  }

  /** Converts the parser's code point index to a char offset. */
  private int offset(int codePoint) {
    return offsets == null ? codePoint : offsets[Math.min(codePoint, offsets.length - 1)];
  }

  private static int @Nullable [] offsets(String text) {
    int count = text.codePointCount(0, text.length());
    if (count == text.length()) {
      return null;
    }
    int[] offsets = new int[count + 1];
    int offset = 0;
    for (int i = 0; i < count; i++) {
      offsets[i] = offset;
      offset += Character.charCount(text.codePointAt(offset));
    }
    offsets[count] = offset;
    return offsets;
  }
}
