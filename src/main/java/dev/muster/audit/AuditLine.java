package dev.muster.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.muster.store.hash.Sha256;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an audit record as one line of JSON. The field {@code previous} holds the SHA-256 hash of
 * the preceding line.
 *
 * <pre>
 * {"node":"n1","number":7,"at":"2026-12-19T08:00:00.000Z","who":"ci", ... ,"previous":"5f2c..."}
 * </pre>
 */
final class AuditLine {
  /**
   * The action recorded when retention deletes files. Its fact {@code before} is the first retained
   * record.
   */
  static final String DELETION_ACTION = "audit.forget";

  static final String BEFORE_FACT = "before";

  /** The action recorded after an unclean stop. */
  static final String GAP_ACTION = "audit.gap";

  /** The action recorded after entries could not be written. */
  static final String LOSS_ACTION = "audit.lose";

  static final String ITEMS = "items";

  private static final List<String> GAP_FIELDS =
      List.of(
          fieldPrefix(AuditFilter.ACTION, GAP_ACTION),
          fieldPrefix(AuditFilter.ACTION, LOSS_ACTION));

  private static final JsonFactory JSON = new JsonFactory();

  /** Always includes milliseconds, so that all timestamps have the same length. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  private static final Pattern POSITION =
      Pattern.compile("\\{\"node\":\"([^\"]+)\",\"number\":(\\d{1,18}),\"at\":\"([^\"]+)\"");

  private static final Pattern FIRST_RETAINED =
      Pattern.compile("\\{\"" + BEFORE_FACT + "\":\"(\\d{1,18})\"}");

  private AuditLine() {}

  /** Encodes a record without a newline, given the preceding line's hash (empty for the first). */
  static String encode(AuditPosition position, AuditEntry entry, String previous) {
    return encode(position, formatTime(position.atMillis()), entry, previous);
  }

  static String formatTime(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  /** Encodes a record whose time is already formatted. The records of a batch share their time. */
  static String encode(AuditPosition position, String time, AuditEntry entry, String previous) {
    StringWriter text = new StringWriter(512);
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      json.writeStringField("node", position.node());
      json.writeNumberField("number", position.number());
      json.writeStringField("at", time);
      writeIfPresent(json, AuditFilter.WHO, entry.who());
      writeIfPresent(json, AuditFilter.KIND, entry.kind());
      writeIfPresent(json, AuditFilter.AUTHOR, entry.author());
      writeIfPresent(json, AuditFilter.FROM, entry.from());
      json.writeStringField(AuditFilter.ACTION, entry.action());
      json.writeStringField(AuditFilter.SUBJECT, entry.subject());
      json.writeStringField(AuditFilter.OUTCOME, entry.outcome().text());
      writeIfPresent(json, "code", entry.code());
      if (entry.revision() > 0) {
        json.writeNumberField("revision", entry.revision());
      }
      writeIfPresent(json, "message", entry.message());
      if (!entry.items().isEmpty()) {
        json.writeArrayFieldStart(ITEMS);
        for (String item : entry.items()) {
          json.writeString(item);
        }
        json.writeEndArray();
      }
      json.writeObjectFieldStart("facts");
      for (Map.Entry<String, String> fact : entry.facts().entrySet()) {
        json.writeStringField(fact.getKey(), fact.getValue());
      }
      json.writeEndObject();
      json.writeStringField("previous", previous);
      json.writeEndObject();
    } catch (IOException e) { // A StringWriter does not fail.
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void writeIfPresent(JsonGenerator json, String name, @Nullable String value)
      throws IOException {
    if (value != null && !value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  /** Parses a line's position, or returns null if the line is not a record. */
  static @Nullable AuditPosition parsePosition(String line) {
    Matcher match = POSITION.matcher(line);
    if (!match.lookingAt()) {
      return null;
    }
    try {
      return new AuditPosition(
          Instant.parse(match.group(3)).toEpochMilli(),
          match.group(1),
          Long.parseLong(match.group(2)));
    } catch (DateTimeException malformed) {
      return null;
    }
  }

  /** Returns the first retained record if the line records a deletion, otherwise 0. */
  static long firstRetained(String line) {
    if (!line.contains(fieldPrefix(AuditFilter.ACTION, DELETION_ACTION))) {
      return 0; // This check avoids the regular expression for almost all lines.
    }
    Matcher match = FIRST_RETAINED.matcher(line);
    return match.find() ? Long.parseLong(match.group(1)) : 0;
  }

  /** Returns whether the line says that the records of changes are or may be missing. */
  static boolean isGap(String line) {
    return GAP_FIELDS.stream().anyMatch(line::contains);
  }

  /**
   * Returns the encoded start of a field whose value begins with this text. Quotes within JSON
   * strings are escaped, so the result cannot match inside another field's value.
   */
  static String fieldPrefix(String name, String value) {
    return "\"" + name + "\":\"" + escape(value);
  }

  /** Returns a text as it appears within a field. */
  static String escape(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  static String hash(String line) {
    return Sha256.hex(line.getBytes(StandardCharsets.UTF_8));
  }
}
