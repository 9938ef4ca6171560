package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;

/** Searches for a password in the usual encodings, and collects the places that have it. */
final class PlantedPassword {
  /** Starts each stored password. URLs, JSON and YAML leave it as it is. */
  static final String TEXT = "Planted7Hunter2Horse";

  /** Starts those of them that were never stored in plain text. */
  static final String ALWAYS_SECRET = TEXT + "Always";

  private final List<String> encoded;
  private final Set<String> places = new TreeSet<>();

  PlantedPassword(String text) {
    encoded = forms(text);
  }

  private static List<String> forms(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    List<String> forms = new ArrayList<>();
    forms.add(text);
    forms.add(new String(text.getBytes(UTF_16LE), ISO_8859_1).trim());
    forms.add(HexFormat.of().formatHex(bytes));
    forms.add(HexFormat.of().withUpperCase().formatHex(bytes));
    // Base64 has a form for each offset within its groups of three bytes.
    for (int offset = 0; offset < 3; offset++) {
      byte[] groups =
          text.substring(offset, offset + (text.length() - offset) / 3 * 3).getBytes(UTF_8);
      forms.add(Base64.getEncoder().encodeToString(groups));
      forms.add(Base64.getUrlEncoder().encodeToString(groups));
    }
    return forms;
  }

  Set<String> places() {
    return places;
  }

  void search(String place, String text) {
    encoded.stream()
        .mapToInt(text::indexOf)
        .filter(at -> at >= 0)
        .findFirst()
        .ifPresent(
            at -> places.add(place + " after: " + text.substring(Math.max(0, at - 200), at)));
  }

  /** Also searches inside zip and gzip files. */
  void search(String place, byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    search(place, text);
    try {
      if (text.startsWith("\u001f\u008b")) {
        search(place, new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes());
      }
      var zip = new ZipInputStream(new ByteArrayInputStream(bytes));
      while (zip.getNextEntry() != null) {
        search(place, zip.readAllBytes());
      }
    } catch (IOException damaged) {
      throw new UncheckedIOException(place, damaged);
    }
  }

  /** Searches the files below a directory, and returns their number. */
  int searchFiles(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      List<Path> files = paths.filter(Files::isRegularFile).toList();
      for (Path file : files) {
        search("file " + file, Files.readAllBytes(file));
      }
      return files.size();
    }
  }
}
