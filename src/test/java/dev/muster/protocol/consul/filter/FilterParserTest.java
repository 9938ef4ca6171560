package dev.muster.protocol.consul.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.GoJson;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterParserTest {
  private static final JsonNode ENTRY =
      GoJson.decode(
          """
          {"Port": 80, "Name": "a \\"b\\"", "Tags": ["x"], "Proxy": {}, "Connect": {}, "Meta": {"a.b": "1.5"},
           "Checks": [{"Status": "passing"}, {"Status": "warning"}]}
          """
              .getBytes(StandardCharsets.UTF_8),
          JsonNode.class);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Port==80",
        "Port == 80 or Port == 1 and Port == 2",
        "not Port == 80 or x in Tags",
        "Name == `a \"b\"`",
        "Name == \"a \\\"b\\\"\"",
        "Meta[\"a.b\"] == 1.5",
        "Meta.absent != x",
        "Meta.absent is empty",
        "not Meta.absent matches x",
        "Kind == ``",
        "Connect.Native == false",
        "Connect.Native != 1",
        "Proxy.MeshGateway.Mode == ``",
        "ServiceTaggedAddresses is empty",
        "Name matches `^a\\s`",
        "Tags not contains y",
        "Checks.Status == passing and Checks.Status != passing"
      })
  void evaluates(String expression) {
    assertTrue(FilterParser.parse(expression).test(ENTRY));
    assertFalse(FilterParser.parse("not (" + expression + ")").test(ENTRY));
  }

  static Stream<String> invalid() {
    return Stream.of(
        "Port",
        "Port = 1",
        "Port ==",
        "(Port == 1",
        "Port == 1 Port",
        "Name == \"" + "x".repeat(2_000),
        "Name == \"\\q\"",
        "Typo == 1",
        "Proxy.Typo == 1",
        "Tags == x",
        "Name matches `(`",
        "Name matches `((a{999}){999}){999}`",
        "(".repeat(2_000),
        "Name == " + "x".repeat(3_000));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void rejects(String expression) {
    assertEquals(
        ErrorCode.INVALID_PARAMETER,
        assertThrows(MusterException.class, () -> FilterParser.parse(expression).test(ENTRY))
            .code());
  }
}
