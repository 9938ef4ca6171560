package dev.muster.config.effective;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import dev.muster.client.internal.codec.ItemText;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.schema.ContentValidator;
import dev.muster.format.TextEncoding;
import dev.muster.store.core.Bytes;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

/**
 * Random text in every charset has the same value for Muster's readers and for the real loaders.
 * Those take no charset, so each gets the same text in the encoding that it expects.
 */
@Tag("gate")
class CharsetDifferentialTest {
  private static final long SEED = Long.getLong("muster.seed", 1);
  private static final int TEXTS = 4;
  private static final String BOM = "\uFEFF";

  /** Some have a backslash or a brace as their second byte in Shift_JIS, GBK or Big5. */
  private static final String CHARACTERS = "azAZ09üßéñ€łőşжЯΩאبก上海茶谢表能ソ功許乗한글ｱ😀🍵𠮷";

  @TempDir static Path directory;

  /** How a file is saved, and what its writer says about that. */
  record Encoding(Charset charset, boolean isDeclared, boolean hasMark) {
    Content upload(String item, String text) {
      String type = Content.TYPE_DEFAULT + (isDeclared ? "; charset=" + charset.name() : "");
      return Content.of(type, item, Bytes.wrap(((hasMark ? BOM : "") + text).getBytes(charset)));
    }

    boolean preserves(String text) {
      return new String(text.getBytes(charset), charset).equals(text);
    }
  }

  static Stream<Encoding> encodings() {
    List<Encoding> all = new ArrayList<>(List.of(new Encoding(UTF_8, false, false)));
    for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      all.add(new Encoding(Charset.forName(name), false, true));
      all.add(new Encoding(Charset.forName(name), true, true));
    }
    Charset.availableCharsets().values().stream()
        .filter(Charset::canEncode)
        .map(charset -> new Encoding(charset, true, false))
        .filter(encoding -> encoding.preserves("azAZ09 =:\"<>/.!?\r\n"))
        .forEach(all::add);
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("encodings")
  void everyReaderGetsTheSameValue(Encoding encoding) throws IOException {
    var random = new Random(SEED + encoding.charset().name().hashCode());
    int[] alphabet =
        CHARACTERS
            .codePoints()
            .filter(each -> encoding.preserves(Character.toString(each)))
            .toArray();
    for (int i = 0; i < TEXTS; i++) {
      String value = randomText(random, encoding, alphabet);
      String end = random.nextBoolean() ? "\n" : "\r\n";
      checkProperties(encoding, value, end);
      checkYaml(encoding, value, end);
      checkHocon(encoding, value, end);
      checkXml(encoding, value, end);
    }
  }

  /** A charset with states, such as ISO-2022-CN, cannot hold every sequence of its characters. */
  private static String randomText(Random random, Encoding encoding, int[] alphabet) {
    String text = "v";
    for (int at : random.ints(12, 0, alphabet.length).toArray()) {
      String longer = text + Character.toString(alphabet[at]);
      text = encoding.preserves(longer) ? longer : text;
    }
    return text;
  }

  private static void checkProperties(Encoding encoding, String value, String end)
      throws IOException {
    String text = "key=" + value + end;
    Content content = checkMuster(encoding, "a.properties", text, value);
    assertEquals(value, valueOf(ParsedItem.ofEnvFile(content)));

    var java = new Properties();
    java.load(new StringReader(TextEncoding.withoutBom(content.text())));
    assertEquals(value, java.getProperty("key"));
    assertEquals(value, new PropertiesConfigSource(file(text).toUri().toURL(), 1).getValue("key"));

    // Spring Boot's loader reads ISO-8859-1, and other characters only as escapes.
    var escaped = new StringBuilder("key=");
    value.chars().forEach(each -> escaped.append("\\u%04x".formatted(each)));
    assertEquals(value, spring(new PropertiesPropertySourceLoader(), escaped.toString()));
    checkMuster(new Encoding(UTF_8, false, false), "a.properties", escaped.toString(), value);
  }

  private static void checkYaml(Encoding encoding, String value, String end) throws IOException {
    String text = "key: " + value + end;
    checkMuster(encoding, "a.yaml", text, value);
    assertEquals(value, spring(new YamlPropertySourceLoader(), text));
    assertEquals(value, new YamlConfigSource(file(text).toUri().toURL(), 1).getValue("key"));
  }

  private static void checkHocon(Encoding encoding, String value, String end) throws IOException {
    String text = "key = \"" + value + "\"" + end;
    checkMuster(encoding, "a.hocon", text, value);
    assertEquals(value, ConfigFactory.parseFile(file(text).toFile()).getString("key"));
  }

  private static void checkXml(Encoding encoding, String value, String end) {
    String text =
        "<!DOCTYPE properties SYSTEM \"http://java.sun.com/dtd/properties.dtd\">"
            + end
            + "<properties><entry key=\"key\">"
            + value
            + "</entry></properties>";
    Content content = encoding.upload("a.xml", text);
    assertEquals(value, valueOf(ParsedItemCache.SHARED.forSpring(true).parse("a.xml", content)));
  }

  private static Content checkMuster(Encoding encoding, String item, String text, String value) {
    Content content = encoding.upload(item, text);
    assertNull(ContentValidator.checkSyntax(item, content));
    assertEquals(text, TextEncoding.withoutBom(content.text()));
    assertEquals(content.text(), ItemText.decode(content.data().array(), content.type(), item));
    assertEquals(value, content.documents(item).flatten().get(0).properties().get("key").value());
    for (boolean isSpring : List.of(true, false)) {
      assertEquals(value, valueOf(ParsedItemCache.SHARED.forSpring(isSpring).parse(item, content)));
    }
    Content utf8 = new Content("text/plain", Bytes.utf8(text));
    assertEquals(List.of(), ContentDiff.between(item, utf8, content).keys());
    assertEquals(content, content.withText(content.text()));
    return content;
  }

  @Test
  void anEditKeepsTheByteOrderOfUtf16() {
    Charset littleEndian = Charset.forName("UTF-16LE");
    var content =
        new Content("text/plain; charset=UTF-16", Bytes.wrap((BOM + "a=1").getBytes(littleEndian)));
    assertArrayEquals((BOM + "a=茶").getBytes(littleEndian), content.withText("a=茶").data().array());
  }

  @Test
  void theLimitOfAYamlFileSaysThatItsKeysCount() {
    var yaml = new StringBuilder();
    IntStream.range(0, 101_000).forEach(i -> yaml.append(Integer.toString(i, 36)).append("_: 1\n"));
    var content = new Content("application/yaml", Bytes.utf8(yaml.toString()));
    String detail = ContentValidator.checkSyntax("a.yaml", content).detail();
    assertTrue(detail.contains("200000 keys and values together"), detail);
  }

  private static String valueOf(ParsedItem parsed) {
    assertNull(parsed.error());
    return parsed.sections().get(0).properties().get("key").value();
  }

  private static Object spring(PropertySourceLoader loader, String text) throws IOException {
    return loader.load("a", new ByteArrayResource(text.getBytes(UTF_8))).get(0).getProperty("key");
  }

  private static Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("file.conf"), text);
  }
}
