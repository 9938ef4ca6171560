package dev.muster.bridge.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class ConfigObjectTest {
  @Test
  void aReservedVariableNeedsAPrefixAndIsNotNamedInTheStatus() {
    assertEquals("APP_PATH=/uploads\n", content("APP_"));
    String problem = assertThrows(MusterException.class, () -> content("")).detail();
    assertTrue(problem.contains(ConfigObject.ENV_PREFIX), problem);
    assertFalse(problem.contains("PATH"), problem);
  }

  @Test
  void aPatchKeepsEveryCharacterWhenItIsReadAsYaml() {
    var text = new StringBuilder();
    IntStream.concat(
            IntStream.range(0, 0x100), IntStream.of(0x2028, 0x2029, 0xfeff, 0xffff, 0x1f600))
        .forEach(character -> text.append(' ').appendCodePoint(character));
    var object =
        ConfigObject.read(ConfigObject.Kind.CONFIG_MAP, JsonNodeFactory.instance.objectNode());
    String patch =
        object.patch(
            new Ownership.Writer("a", "b"), text.toString().getBytes(StandardCharsets.UTF_8));
    Map<String, Object> read = new Yaml().load(patch);
    assertEquals(Map.of(object.key(), text.toString()), read.get("data"));
  }

  private static String content(String prefix) {
    var json = JsonNodeFactory.instance.objectNode();
    json.withObject("/metadata/annotations")
        .put(ConfigObject.KEY, ".env")
        .put(ConfigObject.ENV_PREFIX, prefix);
    var object = ConfigObject.read(ConfigObject.Kind.CONFIG_MAP, json);
    var path = new Property("path", "/uploads", Property.ValueKind.STRING, 0, 0);
    return new String(object.content(new TreeMap<>(Map.of("path", path))), StandardCharsets.UTF_8);
  }
}
