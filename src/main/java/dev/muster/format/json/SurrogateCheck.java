package dev.muster.format.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.muster.format.ParseStrings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Rejects strings with an unpaired surrogate, such as {@code U+D800}. JSON can escape one, but
 * UTF-8 cannot encode it, and strict parsers would reject any response that contains it.
 */
public final class SurrogateCheck {
  private SurrogateCheck() {}

  /** An unpaired surrogate in a string or key. Carries the field's path. */
  static final class UnpairedSurrogateException extends JsonMappingException {
    private static final long serialVersionUID = 1L;

    UnpairedSurrogateException(@Nullable JsonParser parser, int index, char half) {
      super(
          parser,
          "character U+%04X at position %d is an unpaired surrogate".formatted((int) half, index));
    }
  }

  public static Module module() {
    return new SimpleModule()
        .addDeserializer(String.class, new StringValueDeserializer())
        .addKeyDeserializer(String.class, new StringKeyDeserializer());
  }

  /** Replaces unpaired surrogates with {@code ?}, for error messages. */
  public static String sanitize(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  public static String check(String text, @Nullable JsonParser parser)
      throws UnpairedSurrogateException {
    int index = ParseStrings.indexOfUnpairedSurrogate(text);
    if (index >= 0) {
      throw new UnpairedSurrogateException(parser, index, text.charAt(index));
    }
    return text;
  }

  private static final class StringValueDeserializer extends StdScalarDeserializer<String> {
    private static final long serialVersionUID = 1L;

    StringValueDeserializer() {
      super(String.class);
    }

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return check(StringDeserializer.instance.deserialize(parser, context), parser);
    }
  }

  private static final class StringKeyDeserializer extends KeyDeserializer {
    @Override
    public Object deserializeKey(String key, DeserializationContext context) throws IOException {
      return check(key, context.getParser());
    }
  }
}
