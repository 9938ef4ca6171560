package dev.muster.config.transfer.archive;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.io.IOException;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * A streaming JSON reader. It builds no tree, so a text with millions of small values needs no more
 * memory than one with a few large ones. Duplicate names are rejected.
 */
final class JsonStream {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxTokenCount(TransferLimits.JSON_TOKENS_MAX)
                  .maxStringLength(TransferLimits.CONTENTS_BYTES_MAX)
                  .build())
          .build();

  /** Reads one value. Any part that it does not consume is skipped. */
  @FunctionalInterface
  interface Reader {
    void read(JsonStream json) throws IOException;
  }

  /** Reads one member of an object. Any part of the value that it does not consume is skipped. */
  @FunctionalInterface
  interface MemberReader {
    void read(String name, JsonStream json) throws IOException;
  }

  private final JsonParser parser;

  private JsonStream(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Parses a text and passes its root value to a reader.
   *
   * @param file the file name for error messages; may be empty
   * @throws TransferException if the text is not a single JSON value
   */
  static void read(String file, byte[] text, Reader root) {
    try (JsonParser parser = JSON.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new TransferException(file, "Invalid JSON: the file is empty.");
      }
      root.read(new JsonStream(parser));
      parser.skipChildren();
      if (parser.nextToken() != null) {
        throw new TransferException(file, "Invalid JSON: unexpected text after the value.");
      }
    } catch (JacksonException malformed) {
      throw new TransferException(file, describe(malformed));
    } catch (IOException malformed) {
      throw new TransferException(file, "Invalid JSON: " + malformed.getMessage());
    }
  }

  /** Names the line, and omits Jackson's advice to enable a feature of the parser. */
  private static String describe(JacksonException malformed) {
    JsonLocation at = malformed.getLocation();
    return "Invalid JSON: "
        + malformed
            .getOriginalMessage()
            .replaceFirst("(: enable `| \\(not recognized as one).*", "")
        + (at == null || at.getLineNr() < 1 ? "" : " (line " + at.getLineNr() + ")");
  }

  boolean isArray() {
    return parser.hasToken(JsonToken.START_ARRAY);
  }

  boolean isObject() {
    return parser.hasToken(JsonToken.START_OBJECT);
  }

  /** Returns the current string value, or null for any other type. */
  @Nullable String text() throws IOException {
    return parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : null;
  }

  boolean isTrue() {
    return parser.hasToken(JsonToken.VALUE_TRUE);
  }

  boolean isNull() {
    return parser.hasToken(JsonToken.VALUE_NULL);
  }

  /** Returns the current value if it is an integer that fits a long, otherwise the default. */
  long number(long defaultValue) throws IOException {
    return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
            && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER
        ? parser.getLongValue()
        : defaultValue;
  }

  /** Returns the current value if it is an integer, or null. */
  @Nullable BigInteger integer() throws IOException {
    return parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? parser.getBigIntegerValue() : null;
  }

  /** Visits each element of the current value, which must be an array. */
  void forEachElement(Reader element) throws IOException {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      element.read(this);
      parser.skipChildren();
    }
  }

  /** Visits each member of the current value, which must be an object. */
  void forEachMember(MemberReader member) throws IOException {
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      member.read(name, this);
      parser.skipChildren();
    }
  }
}
