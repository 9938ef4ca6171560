package dev.muster.audit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file of the audit log. Its name holds the number and time of its first record, so that a search
 * can skip the file without opening it.
 */
record JournalFile(Path path, long first, long sinceMillis) {
  private static final Pattern NAME = Pattern.compile("(\\d{12,18})-(\\d{13,18})\\.jsonl");

  static JournalFile in(Path directory, long first, long sinceMillis) {
    String name = "%012d-%013d.jsonl".formatted(first, sinceMillis);
    return new JournalFile(directory.resolve(name), first, sinceMillis);
  }

  /** Lists the log files in a directory, oldest first. */
  static List<JournalFile> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths
          .map(JournalFile::of)
          .filter(Objects::nonNull)
          .sorted(Comparator.comparingLong(JournalFile::first))
          .toList();
    }
  }

  /** Reads the complete lines. A last line without a newline may still be being written. */
  List<String> lines() throws IOException {
    String text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
    List<String> lines = new ArrayList<>(Arrays.asList(text.split("\n", -1)));
    lines.remove(lines.size() - 1);
    return lines;
  }

  private static @Nullable JournalFile of(Path path) {
    Matcher name = NAME.matcher(path.getFileName().toString());
    return name.matches()
        ? new JournalFile(path, Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))
        : null;
  }
}
