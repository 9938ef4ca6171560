package dev.muster.cli.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTreesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[1, -2147483649, 9223372036854775808, 1.0, 1e400, true, false, null, \"größe\\n\"]",
        "{\"b\": {\"\": [[], {}]}, \"a\": 1, \"a\": 2}"
      })
  void readsTheSameTreeAsTheMapper(String json) throws IOException {
    JsonNode expected = ApiClient.JSON.readTree(json);
    assertEquals(expected, read(json));
    assertEquals(expected.toString(), read(json).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "[1,", "[1", "{\"a\":", "{\"a\": 1", "{\"a\": ]", "<html>"})
  void rejectsBrokenJson(String json) {
    assertThrows(IOException.class, () -> read(json));
  }

  @Test
  void rejectsNestingThatWouldOverflowTheStack() {
    assertThrows(IOException.class, () -> read("[".repeat(100_000)));
  }

  private static JsonNode read(String json) throws IOException {
    return JsonTrees.read(new ByteArrayInputStream(json.getBytes(UTF_8)));
  }
}
