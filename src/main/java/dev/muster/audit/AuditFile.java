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
record AuditFile(Path path, long firstNumber, long sinceMillis) {
  private static final Pattern NAME = Pattern.compile("(\\d{12,18})-(\\d{13,18})\\.jsonl");

  static AuditFile at(Path directory, long firstNumber, long sinceMillis) {
    String name = "%012d-%013d.jsonl".formatted(firstNumber, sinceMillis);
    return new AuditFile(directory.resolve(name), firstNumber, sinceMillis);
  }

  /** Lists the log files in a directory, oldest first. */
  static List<AuditFile> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths
          .map(AuditFile::parse)
          .filter(Objects::nonNull)
          .sorted(Comparator.comparingLong(AuditFile::firstNumber))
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

  private static @Nullable AuditFile parse(Path path) {
    Matcher name = NAME.matcher(path.getFileName().toString());
    return name.matches()
        ? new AuditFile(path, Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))
        : null;
  }
}
