package dev.muster.gitsource.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A repository on disk that the real {@code git} command maintains. Its branch is {@code main}. */
public final class TestRepository {
  public static final String AUTHOR = "Test Author <author@example.com>";

  /** Finds the id in a summary such as {@code [main (root-commit) 4b825d...] First}. */
  private static final Pattern COMMIT_ID = Pattern.compile(" ([0-9a-f]{40,})]");

  private final Path directory;

  public TestRepository(Path root, String name, String... initOptions) {
    this.directory = root.resolve(name);
    Stream<String> init = Stream.of("git", "init", "-q", "--template=", "-b", "main", name);
    run(root, Stream.concat(init, Stream.of(initOptions)).toList());
  }

  public String name() {
    return directory.getFileName().toString();
  }

  public Path directory() {
    return directory;
  }

  /** Commits alternating names and contents, and returns the id. Null content deletes a file. */
  public String commit(String message, String... files) {
    try {
      for (int i = 0; i < files.length; i += 2) {
        Path file = directory.resolve(files[i]);
        Files.createDirectories(file.getParent());
        if (files[i + 1] == null) {
          Files.delete(file);
        } else {
          Files.writeString(file, files[i + 1]);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    git("add", "-A");
    String summary = git("-c", "core.abbrev=no", "commit", "--allow-empty", "-m", message);
    return COMMIT_ID.matcher(summary).results().findFirst().orElseThrow().group(1);
  }

  /** Replaces a file with a symbolic link, for the next commit. */
  public void link(String name, String target) {
    try {
      Path link = directory.resolve(name);
      Files.createDirectories(link.getParent());
      Files.deleteIfExists(link);
      Files.createSymbolicLink(link, Path.of(target));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String git(String... arguments) {
    return run(directory, Stream.concat(Stream.of("git"), Stream.of(arguments)).toList());
  }

  /**
   * Prepares a command that ignores the machine's Git configuration. It starts no maintenance,
   * which would be another process after each commit.
   */
  static ProcessBuilder command(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder
        .environment()
        .putAll(
            Map.of(
                "GIT_CONFIG_GLOBAL", "/dev/null",
                "GIT_CONFIG_NOSYSTEM", "1",
                "GIT_CONFIG_COUNT", "1",
                "GIT_CONFIG_KEY_0", "maintenance.auto",
                "GIT_CONFIG_VALUE_0", "false",
                "GIT_AUTHOR_NAME", "Test Author",
                "GIT_AUTHOR_EMAIL", "author@example.com",
                "GIT_COMMITTER_NAME", "Test Committer",
                "GIT_COMMITTER_EMAIL", "committer@example.com"));
    return builder;
  }

  static String run(Path directory, List<String> command) {
    try {
      Process process =
          command(command).directory(directory.toFile()).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      if (process.onExit().join().exitValue() != 0) {
        throw new AssertionError(command + " failed: " + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
