package dev.muster.config.effective.merge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.effective.merge.EffectiveConfig.Unresolved;
import dev.muster.error.ErrorCode;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReferenceResolverTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  private EffectiveConfig.Setting resolve(String value, String extraYaml) {
    shop.put(
            "application.yaml",
            "host: db1\nport: 5432\nenv: prod\nurl.prod: U\nempty: ''\nkeyed: port\n" + extraYaml)
        .put(
            "x/application.json",
            "{\"v\": \"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}");
    return shop.effective("x").properties().get("v");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "jdbc:${host}:${port}/a|jdbc:db1:5432/a",
        "${host:other}|db1",
        "${none:other}|other",
        "${none:}|",
        "${empty:other}|",
        "${none:${host}}|db1",
        "${none:a${none:b}c}|abc",
        "${none:http://x:80}|http://x:80",
        "${url.${env}}|U",
        "${${keyed}}|5432",
        "${none:{a}}|{a}",
        "${none:{a}b}c|{a}bc",
        "${host|${host",
        "$host {host} }|$host {host} }",
        "\\${host}|${host}",
        "\\\\${host}|\\${host}",
        "${none:\\${host}}|${host}",
        "\\${host|\\${host",
        "a\\${host}${host}|a${host}db1",
        "${none}|${none}",
        "${none.${env}}/${host}|${none.${env}}/db1",
        "${}|${}",
        "${no\\:ne:d}|d",
      })
  void valuesAreResolvedAsSpringDoes(String value, String expected) {
    assertEquals(expected == null ? "" : expected, resolve(value, "").property().value());
  }

  @Test
  void reportsRawValueAndReferencedKeys() {
    EffectiveConfig.Setting setting = resolve("${host}:${none:${port:${host}}}", "");
    assertEquals("db1:5432", setting.property().value());
    assertEquals("${host}:${none:${port:${host}}}", setting.raw());
    assertEquals(List.of("host", "none", "port"), setting.references());
    assertEquals(null, shop.effective("x").properties().get("host").raw());
  }

  @Test
  void listsUnresolvedReferencesAtTheirSource() {
    resolve("${indirect}-${HOME}", "indirect: '${DB_PASSWORD}'\n");
    EffectiveConfig effective = shop.effective("x");
    assertEquals("${DB_PASSWORD}-${HOME}", effective.properties().get("v").property().value());
    assertEquals(
        List.of(
            new Unresolved("indirect", "${DB_PASSWORD}", "application.yaml", 7),
            new Unresolved("v", "${HOME}", "x/application.json", 1)),
        effective.unresolved());
  }

  @Test
  void singleReferenceHasTypeOfItsTarget() {
    assertEquals(ValueKind.INTEGER, resolve("${port}", "").property().kind());
    assertEquals(ValueKind.STRING, resolve("${port}0", "").property().kind());
    assertEquals(ValueKind.STRING, resolve("${none:1}", "").property().kind());
    shop.put("y/application.conf", "p = 80\np = ${?P}\nq = ${p}0\nr = ${p}\ns = x\ns = ${?S}");
    assertEquals(
        "p INTEGER, q STRING, r INTEGER, s STRING",
        Stream.of("p", "q", "r", "s")
            .map(key -> key + " " + shop.effective("y").properties().get(key).property().kind())
            .collect(Collectors.joining(", ")));
  }

  @Test
  void reportsCycleWithLocations() {
    shop.put("application.yaml", "a: x${b}\nok: '${ok2:${a}}'\nok2: 1")
        .put("x/application.yaml", "\nb: ${none:${a}}");
    EffectiveException error = assertThrows(EffectiveException.class, () -> shop.effective("x"));
    assertEquals(ErrorCode.REFERENCE_CYCLE, error.code());
    assertEquals(List.of("a", "b", "a"), error.members().get("cycle"));
    assertEquals(
        List.of(new ItemLine("application.yaml", 1), new ItemLine("x/application.yaml", 2)),
        error.members().get("places"));
    shop.put("x/application.yaml", "b: 1");
    assertEquals("x1", shop.effective("x").properties().get("a").property().value());
  }

  @Test
  void leavesSelfReferenceToTheClient() {
    shop.put("application.yaml", "a: x${b}\nb: 1").put("x/application.yaml", "b: ${b}");
    var effective = shop.effective("x");
    assertEquals("x${b}", effective.properties().get("a").property().value());
    assertEquals(
        List.of("b"), effective.unresolved().stream().map(missing -> missing.key()).toList());
  }

  @Test
  void unusedDefaultIsNotResolved() {
    shop.put("application.yaml", "a: ${b:${a}}\nb: 1");
    assertEquals("a=1\nb=1", ShopNamespace.text(shop.effective("x")));
  }

  @Test
  void hoconSubstitutionsResolveAcrossItems() {
    shop.put("application.yaml", "host: db1")
        .put("x/application.conf", "own = 1\nv = ${host}\"/a b\"\nw = ${own}\nu = ${?none}x\n");
    EffectiveConfig effective = shop.effective("x");
    assertEquals("db1/a b", effective.properties().get("v").property().value());
    assertEquals("1", effective.properties().get("w").property().value());
    assertEquals(List.of(), effective.unresolved());
  }

  /**
   * Each row has the HOCON text, then its value with and without another item that defines the
   * references.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "v = 8080\\nv = ${PORT}                     | 9000        | ${PORT}",
        "v = 8080\\nv = ${?PORT}                    | 9000        | 8080",
        "v = ${PORT}\\nv = 8080                     | 8080        | 8080",
        "v = ${?PORT}                               | 9000        | ``",
        "v = a${?PORT}b                             | a9000b      | ab",
        "v = ${?PORT}${?HOST}                       | 9000db      | ``",
        "w = ${?PORT}\\nv = ${w}                     | 9000        | ``",
        "v = ${?NONE}                               | ``          | ``",
        "h = x\\nh = ${?HOST}\\nv = \"//\"${h}\":\"${PORT} | //db:9000 | //x:${PORT}",
        "v = ${HOST}\\nv = ${?PORT}                 | 9000        | ${HOST}",
        "v = ${HOST}\\nv = ${v}-${PORT}             | db-9000     | ${HOST}-${PORT}",
        "v = ${\"a:b\".c}                           | colon       | ${a\\\\:b.c}",
        "v = ${?PORT}\\nPORT = 1                    | 1           | 1",
        "v = 1\\nv = ${?v}                          | 1           | 1",
        "v = 1\\nv = ${?PORT}\\nv = ${?PORT2}\\nPORT2 = 2 | 2         | 2",
      })
  void resolvesHoconSubstitutionsWithAndWithoutTarget(
      String content, String defined, String undefined) {
    shop.put("x/application.conf", content.replace("\\n", "\n"));
    EffectiveConfig without = shop.effective("x");
    assertEquals(undefined.replace("\\\\", "\\"), without.properties().get("v").property().value());
    shop.put("application.yaml", "PORT: 9000\nHOST: db\n'a:b': {c: colon}");
    assertEquals(defined, shop.effective("x").properties().get("v").property().value());
  }

  /** Compares the value with Typesafe Config's, for each combination of defined references. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "v = 1, v = ${?a}, v = ${?b}",
        "w = 1, w = ${?a}, v = ${w}, v = ${?b}",
        "w = 1, w = ${?a}, v = 2, v = ${?b}, v = ${?w}",
        "w = ${?a}, v = 1, v = ${?w}, v = ${?b}",
        "w = ${?a}, w = ${?b}, v = true, v = ${?w}",
        "v = 1, v = ${?a}, v = ${v}x, v = ${?b}",
        "v = x${?a}, v = ${?b}",
        "v = 1, v = ${?a}${?w}, w = x",
        "w = x, v = ${w}01, v = ${?a}",
        "w = x, v = 1.10${w}, v = ${?a}, v = ${?b}",
        "w = \"# 1\" # \" ${w}01\nv = ${w}01, v = ${?a}",
        "db { host = h, host = ${?a} }, v = \"//\"${db.host}\":1\", v = ${?b}",
        "db { host = h, host = ${?a} }, copy = ${db}, v = ${copy.host}, v = ${?b}",
        "base { v = 1, v = ${?a} }, x = ${base} { v = ${?b} }",
        "base { v = 1 }, x = ${base}, x.v = ${?a}",
      })
  void optionalHoconOverridesGiveWhatTypesafeConfigGives(String content) {
    String key = content.startsWith("base") ? "x.v" : "v";
    shop.put("x/application.conf", content);
    for (String defined : List.of("c: 9", "a: 7", "b: 8", "a: 7\nb: 8")) {
      shop.put("application.yaml", defined);
      ConfigValue expected =
          ConfigFactory.parseString(content)
              .withFallback(ConfigFactory.parseString(defined))
              .resolve(ConfigResolveOptions.noSystem())
              .getValue(key);
      Property actual = shop.effective("x").properties().get(key).property();
      assertEquals(expected.unwrapped().toString(), actual.value(), defined);
      assertEquals(
          expected.valueType() == ConfigValueType.STRING,
          actual.kind() == ValueKind.STRING,
          defined);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "v = ${base} {b: 2}",
        "v = {b: 2}\nv = ${base}",
        "v = {b: 2}\nv = ${?base}",
        "v = ${base}\nv = {b: 2}",
        "v = ${base}\nv.b = 2",
        "v = [1] ${more}",
        "v = [1] ${?more}",
        "v = [1]\nv = ${?more}",
        "v = 1\nv = ${?a}${?b}",
        "v = \"{\"\nv = ${?a}",
        "v = ${a}\nw = ${?a}",
        "v = \"\\\\\"${a}",
        "v = \"\\uFFFE0\\uFFFF\"",
        "w = ${a}x\nv = ${w} {b: 1}",
      })
  void rejectsInexpressibleHoconSubstitutions(String content) {
    shop.put("x/application.conf", "ok = 1\n" + content);
    EffectiveException error = assertThrows(EffectiveException.class, () -> shop.effective("x"));
    assertEquals(ErrorCode.UNREADABLE_LAYER, error.code(), error.detail());
    assertTrue(
        content.startsWith("w = ${a}x") || (int) error.members().get("line") > 1, error.detail());
  }

  @Test
  void hoconListElementsKeepTheirLines() {
    shop.put("x/application.conf", "v = [\n1,\n${a},\n${b}]\nb = 2");
    EffectiveConfig effective = shop.effective("x");
    assertEquals("b=2\nv[0]=1\nv[1]=${a}\nv[2]=2", ShopNamespace.text(effective));
    assertEquals(3, effective.unresolved().get(0).line());
  }

  @Test
  void rejectsExcessiveExpansion() {
    StringBuilder doubling = new StringBuilder("a0: " + "x".repeat(100) + "\n");
    for (int i = 1; i < 40; i++) {
      doubling.append("a%d: '${a%d}${a%d}'%n".formatted(i, i - 1, i - 1));
    }
    shop.put("application.yaml", doubling.toString());
    assertTooLarge();
    StringBuilder chain = new StringBuilder("b0: 1\n");
    for (int i = 1; i < 200; i++) {
      chain.append("b%d: '${b%d}'%n".formatted(i, i - 1));
    }
    shop.put("application.yaml", chain.toString().replace("b", "z"));
    // Keys are resolved in sorted order (z0, z1, z10, z100, ...), so z100 follows a long uncached
    // chain.
    assertTooLarge();
    shop.put("application.properties", "c=" + "${a:".repeat(100) + "}".repeat(100));
    shop.delete("application.yaml");
    assertTooLarge();
    shop.put("application.properties", "c=" + "${none:}".repeat(100_001));
    assertTooLarge();
  }

  private void assertTooLarge() {
    EffectiveException error = assertThrows(EffectiveException.class, () -> shop.effective("x"));
    assertEquals(ErrorCode.EFFECTIVE_TOO_LARGE, error.code(), error.detail());
    assertTrue(error.detail().contains("exceeds the limit"), error.detail());
  }

  @Test
  void parsesReferencesInLinearTime() {
    String value = "${".repeat(500_000);
    shop.put("application.properties", "c=" + value);
    Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(60),
        () -> assertEquals("c=" + value, ShopNamespace.text(shop.effective("x"))));
  }
}
