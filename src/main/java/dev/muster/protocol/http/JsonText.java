package dev.muster.protocol.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import dev.muster.format.json.SurrogateCheck;
import java.io.IOException;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/** Raw JSON within a body. Preserves number precision and member order, but not whitespace. */
@JsonDeserialize(using = JsonText.Reader.class)
public record JsonText(String text) {
  public static final JsonText NULL = new JsonText("null");

  static final class Reader extends StdDeserializer<JsonText> {
    private static final long serialVersionUID = 1L;

    Reader() {
      super(JsonText.class);
    }

    @Override
    public JsonText deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      StringWriter text = new StringWriter();
      try (JsonGenerator copy = parser.getCodec().getFactory().createGenerator(text)) {
        copy.copyCurrentStructureExact(parser);
      }
      return new JsonText(SurrogateCheck.check(text.toString(), parser));
    }

    @Override
    public JsonText getNullValue(DeserializationContext context) {
      return NULL;
    }

    /** Distinguishes a missing field from a JSON {@code null}. */
    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }
  }
}
