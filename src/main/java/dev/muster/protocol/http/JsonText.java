package dev.muster.protocol.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import java.io.IOException;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/**
 * Any JSON within a body, kept as it was sent: numbers with all their digits, members in their
 * order. Only blanks are gone.
 */
@JsonDeserialize(using = JsonText.Reader.class)
public record JsonText(String text) {
  public static final JsonText NULL = new JsonText("null");

  /** Copies it from the body. */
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

    /** What was not sent is not {@code null} either. */
    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }
  }
}
