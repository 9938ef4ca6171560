package dev.muster.format.parse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.format.SourceText;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the parser with {@code java.util.Properties} on random input. */
class PropertiesReaderTest {
  private static final String[] PIECES = {
    "a",
    "b",
    "key",
    " ",
    "\t",
    "\f",
    "=",
    ":",
    "#",
    "!",
    "\\",
    "\\\n",
    "\\\r\n  ",
    "\n",
    "\r",
    "\r\n",
    "\\u0041",
    "\\=",
    "\\ ",
    "\\n",
    "é",
    "\uD83D\uDE00",
    "\\\\"
  };

  static LongStream seeds() {
    return LongStream.range(0, 3_000);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void matchesJdkParser(long seed) throws IOException {
    String text = text(new Random(seed));
    Properties java = new Properties();
    java.load(new StringReader(text));
    Map<String, String> actual = new HashMap<>();
    PropertiesReader.allEntries(new SourceText(text))
        .forEach(document -> document.forEach(entry -> actual.put(entry.key(), entry.value())));
    assertEquals(java, actual, () -> text.replace("\n", "<LF>").replace("\r", "<CR>"));
  }

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    int pieces = random.nextInt(25);
    for (int i = 0; i < pieces; i++) {
      text.append(PIECES[random.nextInt(PIECES.length)]);
    }
    // The JDK yields an empty key for a trailing line continuation, which is unspecified behaviour.
    return text.toString().replaceFirst("(?:\\\\[\\n\\r])+$", "");
  }
}
