package dev.muster.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NacosPayloadTest {
  @Test
  void messagesShareAnEncodedValueInsteadOfCopyingIt() {
    byte[] hosts = ("[\"" + "a".repeat(100_000) + "\"]").getBytes(UTF_8);
    ByteString info =
        NacosPayload.json(Map.of("name", "cart", "hosts", UnsafeByteOperations.unsafeWrap(hosts)));
    Buffer message = NacosPayload.encode("Push", Map.of("requestId", "7", "serviceInfo", info));
    hosts[2] = 'b';

    NacosPayload decoded = NacosPayload.decode(message);
    assertEquals("Push", decoded.type());
    assertEquals("7", decoded.requestId());
    assertEquals("cart", decoded.body().at("/serviceInfo/name").asText());
    assertEquals("b" + "a".repeat(99_999), decoded.body().at("/serviceInfo/hosts/0").asText());
  }

  @Test
  void encodesAnObjectThatHasOnlyEncodedValues() {
    Map<String, Object> fields =
        new TreeMap<>(
            Map.of("a", ByteString.copyFromUtf8("1"), "b", ByteString.copyFromUtf8("[]")));
    assertEquals("{\"a\":1,\"b\":[]}", NacosPayload.json(fields).toStringUtf8());
  }
}
