package dev.muster.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Searches a cache directory for a password. */
public final class Planted {
  public static final String PASSWORD = "planted-hunter2-password";

  private Planted() {}

  /** Returns the files that have the password: plain, in Base64, in hex or compressed. */
  public static List<Path> in(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          if (isIn(Files.readAllBytes(file))) {
            found.add(file);
          }
        } catch (NoSuchFileException renamed) {
          // A temporary file has become a cache file.
        }
      }
    }
    return found;
  }

  static boolean isIn(byte[] bytes) throws IOException {
    String text = new String(bytes, ISO_8859_1);
    if (text.startsWith("\u001f\u008b")) {
      return isIn(new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes());
    }
    String hex = HexFormat.of().formatHex(PASSWORD.getBytes(ISO_8859_1));
    return text.contains(PASSWORD)
        || text.toLowerCase(Locale.ROOT).contains(hex)
        // Base64 has one form for each of the three alignments.
        || Stream.of(0, 1, 2)
            .map(skipped -> PASSWORD.substring(skipped, skipped + 18).getBytes(ISO_8859_1))
            .map(Base64.getEncoder()::encodeToString)
            .anyMatch(text::contains);
  }
}
