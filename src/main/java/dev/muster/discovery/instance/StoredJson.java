package dev.muster.discovery.instance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Binds a type to the JSON that discovery stores in the tree. Fields are written in declaration
 * order, without nulls, so equal values have equal bytes.
 *
 * <p>Reading is lenient, because another release may have written the data. Unknown fields are
 * ignored, a value of the wrong type counts as missing, and a missing string or collection is
 * empty. An unknown health is critical. Malformed JSON throws {@link UncheckedIOException}.
 */
public final class StoredJson<T> {
  private static final JsonMapper MAPPER = createMapper();

  private final ObjectReader reader;
  private final ObjectWriter writer;

  public StoredJson(Class<T> type) {
    reader = MAPPER.readerFor(type);
    writer = MAPPER.writerFor(type);
  }

  public StoredJson(TypeReference<T> type) {
    reader = MAPPER.readerFor(type);
    writer = MAPPER.writerFor(type);
  }

  private StoredJson(ObjectReader reader, ObjectWriter writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /**
   * Returns a copy for JSON whose keys rarely repeat, such as ids. Jackson would otherwise copy its
   * shared table of keys for each value that has a new one.
   */
  public StoredJson<T> withUniqueKeys() {
    var factory = JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES);
    return new StoredJson<>(reader.with(factory.build()), writer);
  }

  /**
   * Decodes a value. Empty data and JSON null count as an object without fields. If a constructor
   * rejects the value, its exception is thrown.
   */
  public T read(Bytes json) {
    try {
      T value = json.length() == 0 ? null : reader.readValue(json.array());
      return value != null ? value : reader.readValue("{}");
    } catch (ValueInstantiationException e) {
      throw e.getCause() instanceof RuntimeException invalid
          ? invalid
          : new UncheckedIOException(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public T read(String json) {
    return read(Bytes.utf8(json));
  }

  /** Encodes a value. Unlike {@link #toText}, this escapes supplementary characters. */
  public Bytes toBytes(T value) {
    try {
      return Bytes.wrap(writer.writeValueAsBytes(value));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String toText(T value) {
    try {
      return writer.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns one top-level field as text, without parsing the rest. Returns null if the object ends
   * or the field {@code stopAt} comes first.
   */
  public static @Nullable String findField(Bytes json, String name, String stopAt) {
    try (JsonParser parser = MAPPER.createParser(json.array())) {
      parser.nextToken();
      String field = parser.nextFieldName();
      while (field != null && !field.equals(stopAt)) {
        parser.nextToken();
        if (field.equals(name)) {
          return parser.getText();
        }
        parser.skipChildren();
        field = parser.nextFieldName();
      }
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonMapper createMapper() {
    var scalars =
        new SimpleModule()
            .addDeserializer(String.class, new FromText<>(text -> text))
            .addDeserializer(
                Health.class,
                new FromText<>(
                    text -> Objects.requireNonNullElse(Health.find(text), Health.CRITICAL)));
    var builder =
        JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
            .addModule(scalars)
            .addHandler(new SkipWrongTypes());
    for (Class<?> type : List.of(List.class, SortedSet.class, SortedMap.class)) {
      builder.withConfigOverride(
          type, config -> config.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)));
    }
    return builder.build();
  }

  /** Reads an optional string, which is null instead of empty if it is missing or not a string. */
  static final class OptionalText extends JsonDeserializer<@Nullable String> {
    @Override
    public @Nullable String deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : null;
      parser.skipChildren();
      return text;
    }
  }

  /** Converts the text of any scalar. A missing value, an array or an object has no text. */
  private static final class FromText<V> extends JsonDeserializer<V> {
    private final Function<String, V> convert;

    FromText(Function<String, V> convert) {
      this.convert = convert;
    }

    @Override
    public V deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      String text = parser.getValueAsString("");
      parser.skipChildren();
      return convert.apply(text);
    }

    @Override
    public V getNullValue(DeserializationContext context) {
      return convert.apply("null");
    }

    @Override
    public V getAbsentValue(DeserializationContext context) {
      return convert.apply("");
    }
  }

  private static final class SkipWrongTypes extends DeserializationProblemHandler {
    @Override
    public @Nullable Object handleUnexpectedToken(
        DeserializationContext context,
        JavaType type,
        JsonToken token,
        JsonParser parser,
        String message)
        throws IOException {
      parser.skipChildren();
      return missingValue(context, type);
    }

    @Override
    public @Nullable Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String value, String message)
        throws IOException {
      return missingValue(context, context.constructType(type));
    }

    @Override
    public @Nullable Object handleMissingInstantiator(
        DeserializationContext context,
        Class<?> type,
        ValueInstantiator instantiator,
        JsonParser parser,
        String message)
        throws IOException {
      parser.skipChildren();
      return missingValue(context, context.constructType(type));
    }

    private static @Nullable Object missingValue(DeserializationContext context, JavaType type)
        throws IOException {
      return type.isPrimitive() || type.isContainerType()
          ? context.findRootValueDeserializer(type).getEmptyValue(context)
          : null;
    }
  }
}
