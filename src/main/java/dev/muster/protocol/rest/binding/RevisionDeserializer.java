package dev.muster.protocol.rest.binding;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import dev.muster.protocol.http.EntityTag;
import java.io.IOException;

/** Reads a revision from a number, or from an ETag as a client has received it. */
public final class RevisionDeserializer extends JsonDeserializer<Long> {
  @Override
  public Long deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    Long tagged =
        parser.hasToken(JsonToken.VALUE_STRING) ? EntityTag.parse(parser.getText()) : null;
    return tagged != null ? tagged : context.readValue(parser, Long.class);
  }
}
