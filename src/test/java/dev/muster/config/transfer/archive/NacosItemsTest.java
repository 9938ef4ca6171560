package dev.muster.config.transfer.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.item.Content;
import dev.muster.config.schema.ContentValidator;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NacosItemsTest {
  private static Content declaredAsJson(String text) {
    return NacosItems.item("rules", text.getBytes(StandardCharsets.UTF_8), "json", "", "")
        .content();
  }

  @ParameterizedTest
  @ValueSource(strings = {"// Why\n{}", "[1 /* why */]", "{a: 'b',}", "{\"a\": 1, \"a\": 2}"})
  void acceptsADialectOfJsonAndReportsItAsJson(String text) {
    assertNull(ContentValidator.checkSyntax("rules", declaredAsJson(text)));
    assertEquals("json", NacosItems.type("rules", declaredAsJson(text)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "// Why\n{", "{} {}", "// Why", "\"open"})
  void leavesOtherContentToTheStrictCheck(String text) {
    assertEquals("application/json", declaredAsJson(text).type());
  }
}
