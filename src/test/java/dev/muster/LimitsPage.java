package dev.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Compares the documented limit tables with rows built from the constants in the code. */
public final class LimitsPage {
  private LimitsPage() {}

  /**
   * Fails unless the page has a table with this first column heading and exactly these rows.
   *
   * @param page the name of a file in {@code docs}
   */
  public static void assertTable(String page, String head, List<String> rows) {
    List<String> lines;
    try {
      lines = Files.readAllLines(Path.of("docs", page));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> table =
        lines.stream()
            .dropWhile(line -> !line.startsWith("| " + head + " |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    assertFalse(table.isEmpty(), () -> page + " has no table headed '" + head + "'");
    assertEquals(String.join("\n", rows), String.join("\n", table));
  }

  /**
   * Formats a row of a limit table.
   *
   * @param bound a format string for the numbers, or literal text if there are none
   */
  @SuppressWarnings("AnnotateFormatMethod") // Literal text need not be a valid format.
  public static String row(String limit, String bound, Object... numbers) {
    String text = numbers.length == 0 ? bound : String.format(Locale.ROOT, bound, numbers);
    return "| " + limit + " | " + text + " |";
  }

  public static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  public static String mebibytes(long value) {
    return number(value >> 20) + " MiB";
  }
}
