package dev.muster.format.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.regex.Pattern;

/**
 * Encodes and strictly decodes JSON. Unknown or duplicate fields, strings for numbers (and the
 * reverse), fractions for integers and trailing tokens are rejected with the field's path.
 */
public final class Json {
  public static final int DEPTH_MAX = 32;

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              config ->
                  config
                      .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .addModule(SurrogateCheck.module())
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  /** Matches a location in a Jackson error message, whose source is always redacted. */
  private static final Pattern SOURCE =
      Pattern.compile("\\[Source: [^\\]]*; line: (\\d+), column: (\\d+)\\]");

  private Json() {}

  /** Encodes a record or map, omitting null fields. */
  public static byte[] encode(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a request's body.
   *
   * @throws MusterException if it is not JSON or does not fit the record
   */
  public static <T> T decode(byte[] json, Class<T> type) {
    if (json.length == 0) {
      throw new MusterException(
          ErrorCode.INVALID_JSON, "The request body is empty. Send a JSON object.");
    }
    try {
      requireUtf8(json);
      T value = MAPPER.readValue(json, type);
      if (value == null) {
        throw new MusterException(
            ErrorCode.INVALID_JSON, "The request body must be a JSON object, not null.");
      }
      return value;
    } catch (IOException e) {
      throw decodingError(e);
    }
  }

  /**
   * Decodes a subtree of a parsed body by the same rules.
   *
   * @throws MusterException if it does not fit the record
   */
  public static <T> T decode(JsonNode part, Class<T> type) {
    try {
      T value = MAPPER.treeToValue(part, type);
      if (value == null) {
        throw new MusterException(
            ErrorCode.INVALID_JSON, "The value must be a JSON object, not null.");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw decodingError(e);
    }
  }

  /** Rejects UTF-16 and UTF-32, which Jackson would detect by their zero bytes and accept. */
  private static void requireUtf8(byte[] json) {
    boolean hasBomOrNonUtf8 = json.length > 2 && json[0] == (byte) 0xEF && json[1] == (byte) 0xBB;
    for (byte b : json) {
      hasBomOrNonUtf8 |= b == 0 || b == (byte) 0xFE || b == (byte) 0xFF;
    }
    if (hasBomOrNonUtf8) {
      throw new MusterException(
          ErrorCode.INVALID_JSON, "The request body must be UTF-8 JSON without a byte-order mark.");
    }
  }

  /** Converts a decoding failure to an error that names the field but no Java class. */
  public static MusterException decodingError(IOException error) {
    if (error instanceof SurrogateCheck.UnpairedSurrogateException unpaired) {

      return invalidField(field(unpaired), "is invalid: " + unpaired.getOriginalMessage());
    }
    if (error instanceof UnrecognizedPropertyException unknown) {
      String field = field(unknown);
      return new MusterException(
              ErrorCode.UNKNOWN_FIELD,
              "Unknown field '%s'. Supported fields: %s."
                  .formatted(field, unknown.getKnownPropertyIds()))
          .with("field", field);
    }
    if (error instanceof StreamConstraintsException) {
      return new MusterException(
          ErrorCode.INVALID_JSON,
          "The request body exceeds a JSON limit: at most "
              + DEPTH_MAX
              + " levels of nesting and 1,000 digits per number.");
    }
    if (error instanceof JsonMappingException mapping
        && (!(mapping.getCause() instanceof JsonProcessingException)
            || mapping.getCause() instanceof InputCoercionException)) { // The number is too large.
      String field = field(mapping);
      if (!field.isEmpty()) {
        return invalidField(field, "must be " + expectedType(mapping));
      }
    }
    if (error instanceof JsonProcessingException processing) {
      JsonLocation at = processing.getLocation();
      String location =
          at == null || at.getLineNr() < 1
              ? ""
              : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")";
      return new MusterException(ErrorCode.INVALID_JSON, firstLine(processing) + location);
    }
    return new MusterException(ErrorCode.INVALID_JSON, "The request body is not valid UTF-8 JSON.");
  }

  private static MusterException invalidField(String field, String rule) {
    return new MusterException(ErrorCode.INVALID_FIELD, "The field '" + field + "' " + rule + ".")
        .with("field", field);
  }

  /** Returns the field's path, such as {@code metadata.zone} or {@code tags[2]}. */
  private static String field(JsonMappingException error) {
    StringBuilder text = new StringBuilder();
    for (JsonMappingException.Reference step : error.getPath()) {
      if (step.getFieldName() == null) {
        text.append('[').append(step.getIndex()).append(']');
      } else {
        text.append(text.isEmpty() ? "" : ".").append(step.getFieldName());
      }
    }
    return SurrogateCheck.sanitize(text.toString());
  }

  private static String expectedType(JsonMappingException error) {
    Class<?> type =
        error instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
    if (error.getCause() instanceof InputCoercionException tooLarge) {
      type = tooLarge.getTargetType();
    }
    if (type == null) {
      return "a valid value";
    }
    if (type == String.class) {
      return "a string";
    }
    if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    }
    if (type == int.class || type == Integer.class) {
      return "a 32-bit integer";
    }
    if (type == long.class || type == Long.class) {
      return "a 64-bit integer";
    }
    if (Number.class.isAssignableFrom(type) || type.isPrimitive()) {
      return "a number";
    }
    return Collection.class.isAssignableFrom(type) ? "an array" : "an object";
  }

  /** Returns the first line of Jackson's message, unless it exposes class names. */
  private static String firstLine(JsonProcessingException error) {
    String line =
        SurrogateCheck.sanitize(error.getOriginalMessage()).lines().findFirst().orElse("malformed");
    line = SOURCE.matcher(line).replaceAll("line $1, column $2");
    return line.contains("dev.muster") || line.contains("java.")
        ? "The JSON does not have the expected structure"
        : line;
  }
}
