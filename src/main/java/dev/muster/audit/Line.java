package dev.muster.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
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
final class Line {
  /**
   * The action recorded when retention deletes files. Its fact {@code before} is the first retained
   * record.
   */
  static final String FORGET = "audit.forget";

  static final String BEFORE = "before";

  private static final JsonFactory JSON = new JsonFactory();

  /** Always includes milliseconds, so that all timestamps have the same length. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  private static final Pattern PLACE =
      Pattern.compile("\\{\"node\":\"([^\"]+)\",\"number\":(\\d{1,18}),\"at\":\"([^\"]+)\"");

  private static final Pattern KEPT_FROM =
      Pattern.compile("\\{\"" + BEFORE + "\":\"(\\d{1,18})\"}");

  private Line() {}

  /**
   * Encodes a record, without a newline.
   *
   * @param previous the {@link #hash} of the preceding line, or empty for the first record
   */
  static String write(Place place, Attempt attempt, String previous) {
    StringWriter text = new StringWriter(512);
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      json.writeStringField("node", place.node());
      json.writeNumberField("number", place.number());
      json.writeStringField("at", TIME.format(Instant.ofEpochMilli(place.atMillis())));
      writeIfAny(json, Filter.WHO, attempt.who());
      writeIfAny(json, Filter.KIND, attempt.kind());
      writeIfAny(json, Filter.AUTHOR, attempt.author());
      writeIfAny(json, Filter.FROM, attempt.from());
      json.writeStringField(Filter.ACTION, attempt.action());
      json.writeStringField(Filter.SUBJECT, attempt.subject());
      json.writeStringField(Filter.OUTCOME, attempt.outcome().text());
      writeIfAny(json, "code", attempt.code());
      if (attempt.revision() > 0) {
        json.writeNumberField("revision", attempt.revision());
      }
      writeIfAny(json, "message", attempt.message());
      json.writeObjectFieldStart("facts");
      for (Map.Entry<String, String> fact : attempt.facts().entrySet()) {
        json.writeStringField(fact.getKey(), fact.getValue());
      }
      json.writeEndObject();
      json.writeStringField("previous", previous);
      json.writeEndObject();
    } catch (IOException impossible) { // A StringWriter does not fail.
      throw new UncheckedIOException(impossible);
    }
    return text.toString();
  }

  private static void writeIfAny(JsonGenerator json, String name, @Nullable String value)
      throws IOException {
    if (value != null && !value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  /** Parses a line's position, or returns null if the line is not a record. */
  static @Nullable Place place(String line) {
    Matcher head = PLACE.matcher(line);
    if (!head.lookingAt()) {
      return null;
    }
    try {
      return new Place(
          Instant.parse(head.group(3)).toEpochMilli(),
          head.group(1),
          Long.parseLong(head.group(2)));
    } catch (DateTimeException malformed) {
      return null;
    }
  }

  /** Returns the first retained record if the line records a deletion, otherwise 0. */
  static long keptFrom(String line) {
    if (!line.contains(fieldBeginning(Filter.ACTION, FORGET))) {
      return 0; // This check avoids the regular expression for almost all lines.
    }
    Matcher kept = KEPT_FROM.matcher(line);
    return kept.find() ? Long.parseLong(kept.group(1)) : 0;
  }

  /**
   * Returns the encoded start of a field whose value begins with this text. Quotes within JSON
   * strings are escaped, so the result cannot match inside another field's value.
   */
  static String fieldBeginning(String name, String value) {
    return "\"" + name + "\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(value));
  }

  static String hash(String line) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha256.digest(line.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing); // Every Java platform supports SHA-256.
    }
  }
}
