package dev.muster.config.secret;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Master keys for tests. */
public final class TestMasterKeys {
  private TestMasterKeys() {}

  /** Returns keys in the configuration syntax. Each key is derived from its id. */
  public static String text(String... ids) {
    return Arrays.stream(ids)
        .map(id -> {
          byte[] key = Arrays.copyOf(id.getBytes(StandardCharsets.UTF_8), 32);
          return id + ':' + Base64.getEncoder().encodeToString(key);
        })
        .collect(Collectors.joining(","));
  }

  public static KeyRing of(String... ids) {
    return KeyRing.of(text(ids), null);
  }

  /**
   * Writes a fake key command into the folder and returns its command line. It accepts any id and
   * records its invocations.
   */
  public static String command(Path folder) throws IOException {
    return program(
        folder,
        """
        echo "$1 $2" >> "$0.runs"
        case $1 in
          wrap) printf '%s.' "$2"; tr A-Za-z N-ZA-Mn-za-m ;;
          unwrap)
            IFS=. read -r id wrapped
            [ "$id" = "$2" ] || { echo "it was wrapped by $id" >&2; exit 3; }
            printf '%s' "$wrapped" | tr N-ZA-Mn-za-m A-Za-z ;;
        esac
        """);
  }

  static String program(Path folder, String shell) throws IOException {
    return "/bin/sh " + Files.writeString(folder.resolve("kms"), shell);
  }

  /** Returns the recorded invocations of the folder's key command, oldest first. */
  static List<String> runs(Path folder) throws IOException {
    return Files.readAllLines(folder.resolve("kms.runs"));
  }
}
