package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.store.core.Limits;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The envelope of every gRPC message. Its body is JSON, so it needs no generated classes.
 *
 * <pre>{@code
 * message Payload  { Metadata metadata = 2; google.protobuf.Any body = 3; }
 * message Metadata { string type = 3; map<string, string> headers = 7; string clientIp = 8; }
 * }</pre>
 */
record NacosPayload(String type, String clientIp, String accessToken, JsonNode body) {
  private static final int METADATA = 2;
  private static final int BODY = 3;
  private static final int TYPE = 3;
  private static final int HEADERS = 7;
  private static final int CLIENT_IP = 8;
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int METADATA_BYTES_MAX = 16 << 10;

  /** Up to this size, a copy is cheaper than a buffer of several parts. */
  private static final int COPIED_BYTES_MAX = 4 << 10;

  static NacosPayload decode(Buffer message) {
    try {
      ByteString payload = UnsafeByteOperations.unsafeWrap(message.getBytes());
      ByteString metadata = field(payload, METADATA);
      Limits.requireAtMost("nacos.headers", metadata.size(), METADATA_BYTES_MAX, "bytes");
      String token = "";
      for (ByteString header : repeated(metadata, HEADERS)) {
        if (field(header, KEY).toStringUtf8().equalsIgnoreCase("accessToken")) {
          token = field(header, VALUE).toStringUtf8();
        }
      }
      return new NacosPayload(
          field(metadata, TYPE).toStringUtf8(),
          field(metadata, CLIENT_IP).toStringUtf8(),
          token,
          Json.decode(field(field(payload, BODY), VALUE).toByteArray(), JsonNode.class));
    } catch (IOException malformed) {
      throw new MusterException(ErrorCode.MALFORMED_BODY, "The message is not a Nacos payload.");
    }
  }

  /** Encodes a message, without copying the fields that {@link #json} does not copy. */
  @SuppressWarnings("deprecation") // No other public API avoids a copy.
  static Buffer encode(String type, Map<String, Object> body) {
    ByteString metadata = message(TYPE, ByteString.copyFromUtf8(type));
    ByteString payload =
        message(METADATA, metadata).concat(message(BODY, message(VALUE, json(body))));
    return payload.size() <= COPIED_BYTES_MAX
        ? Buffer.buffer(payload.toByteArray())
        : Buffer.buffer(
            Unpooled.wrappedBuffer(payload.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new)));
  }

  /**
   * Encodes an object. A value of type {@link ByteString} is JSON already and is not copied, so the
   * messages to all subscribers of a service can share one list of instances.
   */
  static ByteString json(Map<String, Object> fields) {
    Map<String, Object> plain = new HashMap<>(fields);
    plain.values().removeIf(ByteString.class::isInstance);
    ByteString json = UnsafeByteOperations.unsafeWrap(Json.encode(plain));
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      if (field.getValue() instanceof ByteString encoded) {
        String name = (json.size() > "{}".length() ? ",\"" : "\"") + field.getKey() + "\":";
        json =
            json.substring(0, json.size() - 1)
                .concat(ByteString.copyFromUtf8(name))
                .concat(encoded)
                .concat(ByteString.copyFromUtf8("}"));
      }
    }
    return json;
  }

  String requestId() {
    return body.path("requestId").asText("");
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return type;
  }

  /** Encodes a message with one field. Concatenating messages merges their fields. */
  static ByteString message(int number, ByteString value) {
    byte[] header = new byte[CodedOutputStream.computeBytesSize(number, value) - value.size()];
    CodedOutputStream output = CodedOutputStream.newInstance(header);
    try {
      output.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      output.writeUInt32NoTag(value.size());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return UnsafeByteOperations.unsafeWrap(header).concat(value);
  }

  private static ByteString field(ByteString message, int number) throws IOException {
    List<ByteString> values = repeated(message, number);
    return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
  }

  private static List<ByteString> repeated(ByteString message, int number) throws IOException {
    List<ByteString> values = new ArrayList<>(1);
    CodedInputStream input = message.newCodedInput();
    input.enableAliasing(true);
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      if (tag == (number << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        values.add(input.readBytes());
      } else {
        input.skipField(tag);
      }
    }
    return values;
  }
}
