package dev.muster.format.parse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.NumberLiterals;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses strict JSON (RFC 8259): one value, without comments or duplicate names. Duplicates are
 * detected here because Jackson does not report the position of the first one.
 */
final class JsonReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          // Field names are user input and must not fill a process-wide table.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  // These exceed Muster's own limits, whose errors have better messages and
                  // positions.
                  .maxNestingDepth(FormatLimits.DEPTH_MAX + 2)
                  .maxNumberLength(FormatLimits.CONTENT_BYTES_MAX)
                  .maxStringLength(FormatLimits.CONTENT_BYTES_MAX)
                  .maxNameLength(FormatLimits.CONTENT_BYTES_MAX)
                  .build())
          .build();

  private static final JsonFactory LENIENT =
      JSON.rebuild()
          .enable(
              JsonReadFeature.ALLOW_JAVA_COMMENTS,
              JsonReadFeature.ALLOW_YAML_COMMENTS,
              JsonReadFeature.ALLOW_SINGLE_QUOTES,
              JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
              JsonReadFeature.ALLOW_TRAILING_COMMA)
          .build();

  /**
   * Matches Jackson's error for an unknown word, which it reports at the position after the word.
   */
  private static final Pattern TOKEN =
      Pattern.compile("^(?:Non-standard|Unrecognized) token '([^']+)'");

  private static final Pattern CHARACTER = Pattern.compile("^Unexpected character \\('(.)'");

  /** Matches the parts of Jackson's messages that only make sense to Java programmers. */
  private static final Pattern JAVA_HINT =
      Pattern.compile(
          " \\((?:code \\d+\\)|not recognized as one[^)]*\\)|start marker at .*$)|: enable `JsonReadFeature.*$");

  private final SourceText source;
  private final JsonParser parser;
  private final SizeCounter count = new SizeCounter();

  private JsonReader(SourceText source, JsonParser parser) {
    this.source = source;
    this.parser = parser;
  }

  static Value read(SourceText source) {
    try (JsonParser parser = JSON.createParser(source.text())) {
      JsonReader reader = new JsonReader(source, parser);
      if (parser.nextToken() == null) {
        throw source.error(0, "Expected a JSON value, but the content is empty.");
      }
      Value value = reader.value(0);
      if (parser.nextToken() != null) {
        throw source.error(reader.start(), "Unexpected text after the JSON value.");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new FormatException(problem(source, e));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // Reading a string does no I/O.
    }
  }

  static boolean parsesLeniently(byte[] content) {
    try (JsonParser parser = LENIENT.createParser(content)) {
      return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
    } catch (IOException malformed) {
      return false;
    }
  }

  private static Problem problem(SourceText source, JsonProcessingException e) {
    JsonLocation location = e.getLocation();
    int offset = location == null ? 0 : Math.max(0, (int) location.getCharOffset());
    String message = e.getOriginalMessage();
    Matcher token = TOKEN.matcher(message);
    if (token.find()) {
      int start = source.text().lastIndexOf(token.group(1), offset);
      return source.problem(
          start < 0 ? offset : start, "'" + token.group(1) + "' is not a JSON value.");
    }
    Matcher character = CHARACTER.matcher(message);
    if (character.find() && offset > 0 && !source.text().startsWith(character.group(1), offset)) {
      offset--; // The parser has already consumed the character.
    }
    return source.problem(offset, ParserMessages.of(JAVA_HINT.matcher(message).replaceAll("")));
  }

  private Value value(int depth) throws IOException {
    JsonToken token = parser.currentToken();
    Span start = source.span(start(), start());
    count.add(1, depth, start);
    return switch (token) {
      case START_OBJECT -> mapping(start, depth);
      case START_ARRAY -> sequence(start, depth);
      case VALUE_STRING -> scalar(ScalarType.STRING, parser.getText(), start);
      case VALUE_NUMBER_INT ->
          scalar(
              ScalarType.INTEGER,
              NumberLiterals.canonicalInteger(parser.getText(), 10, start),
              start);
      case VALUE_NUMBER_FLOAT ->
          scalar(ScalarType.DECIMAL, NumberLiterals.checkLength(parser.getText(), start), start);
      case VALUE_TRUE, VALUE_FALSE -> scalar(ScalarType.BOOLEAN, parser.getText(), start);
      case VALUE_NULL -> scalar(ScalarType.NULL, "", start);
      default -> throw new IllegalStateException("unexpected " + token);
    };
  }

  private Sequence sequence(Span start, int depth) throws IOException {
    List<Value> items = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      items.add(value(depth + 1));
    }
    return new Sequence(items, true, start.withEnd(end()));
  }

  private Scalar scalar(ScalarType type, String text, Span start) throws IOException {
    if (type == ScalarType.STRING) {
      ParseStrings.requirePairedSurrogates(text, start);
    }
    parser.finishToken(); // Strings are read lazily, so their end is not known before this call.
    return new Scalar(type, text, start.withEnd(end()));
  }

  private Mapping mapping(Span start, int depth) throws IOException {
    Map<String, Member> members = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      Span nameSpan = source.span(start(), start());
      ParseStrings.requirePairedSurrogates(name, nameSpan);
      Member first = members.get(name);
      if (first != null) {
        throw ParseStrings.duplicateKey(name, nameSpan, first.name());
      }
      parser.nextToken();
      members.put(name, new Member(nameSpan.withEnd(nameEnd(nameSpan.start())), value(depth + 1)));
    }
    return new Mapping(members, true, start.withEnd(end()));
  }

  /** Returns the offset after a name's closing quote. Jackson's own position is after the colon. */
  private int nameEnd(int start) {
    String text = source.text();
    int i = start + 1;
    while (text.charAt(i) != '"') {
      i += text.charAt(i) == '\\' ? 2 : 1;
    }
    return i + 1;
  }

  private int start() {
    return (int) parser.currentTokenLocation().getCharOffset();
  }

  private int end() {
    return (int) parser.currentLocation().getCharOffset();
  }
}
