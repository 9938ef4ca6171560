package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.CliException;
import dev.muster.cli.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The command of {@code --check}, which can reject new files before they replace the old ones.
 *
 * <p>The command gets private copies. They are in the files' directory, so that relative paths lead
 * to the same places as they will later. If {@code haproxy.cfg} refers to {@code closed.lst}, its
 * copy refers to the list's copy, and the list is not checked by itself.
 */
final class FileCheck {
  private static final String FILE = "{}";

  /** Matches a comment, or a word that may be a path. */
  private static final Pattern COMMENT_OR_PATH = Pattern.compile("#.*|[\\p{L}\\p{N}_./@+-]+");

  private final List<String> words;
  private final Duration timeout;

  /** Fails unless the command exists and gets the new file, because it could pass otherwise. */
  FileCheck(String command, Duration timeout) {
    if (!command.contains(FILE)) {
      throw new CliException(
          "--check runs before the file is replaced, so it must name the new file with {}, as in"
              + " 'nginx -t -c {}'. To check the installed files, put the check into the reload"
              + " command: -- sh -c 'nginx -t && nginx -s reload'");
    }
    if (command.chars().anyMatch(character -> "\"'`$|&;<>".indexOf(character) >= 0)) {
      throw new CliException(
          "--check is split at spaces and runs without a shell. Put the command into a script.");
    }
    this.words = List.of(command.strip().split("\\s+", -1));
    this.timeout = timeout;
    ChildProcess.requireExecutable(words.get(0));
  }

  /**
   * Checks a set of files, and returns why it is rejected, or null.
   *
   * @param output gets what a failed command has printed
   */
  @Nullable String run(Map<String, byte[]> files, SyncDirectory directory, Consumer<String> output)
      throws IOException, InterruptedException {
    Map<String, Path> copies = new TreeMap<>();
    try {
      for (String name : files.keySet()) {
        copies.put(name, directory.createTemporary());
      }
      Set<String> included = new HashSet<>();
      for (var file : files.entrySet()) {
        Map<String, Path> others = new TreeMap<>(copies);
        Path copy = others.remove(file.getKey());
        Files.write(copy, redirect(file.getValue(), others, included));
      }
      for (var copy : copies.entrySet()) {
        // Files that all refer to each other must not pass unchecked.
        if (!included.contains(copy.getKey()) || included.size() == copies.size()) {
          UserCommand.Result result =
              commandFor(copy.getValue()).capture(directory.createTemporary());
          if (result.failure() != null) {
            output.accept(result.output());
            return "The check of " + copy.getKey() + " " + result.failure() + ".";
          }
        }
      }
      return null;
    } finally {
      for (Path copy : copies.values()) {
        Files.deleteIfExists(copy);
      }
    }
  }

  /** Replaces the paths of other files by those of their copies, and adds those files' names. */
  private static byte[] redirect(byte[] content, Map<String, Path> copies, Set<String> included) {
    String text = new String(content, UTF_8);
    String redirected =
        COMMENT_OR_PATH
            .matcher(text)
            .replaceAll(
                match -> Matcher.quoteReplacement(redirect(match.group(), copies, included)));
    return redirected.equals(text) ? content : redirected.getBytes(UTF_8);
  }

  private static String redirect(String word, Map<String, Path> copies, Set<String> included) {
    int nameStart = word.lastIndexOf('/') + 1;
    String folder = word.substring(0, nameStart);
    String name = word.substring(nameStart);
    Path copy = copies.get(name);
    // The folder may be relative, or lead through a link. It is the right one if it has the copy.
    if (copy == null
        || word.startsWith("#")
        || !Files.exists(copy.resolveSibling(folder + copy.getFileName()))) {
      return word;
    }
    included.add(name);
    return folder + copy.getFileName();
  }

  private UserCommand commandFor(Path file) {
    return new UserCommand(
        words.stream().map(word -> word.replace(FILE, file.toString())).toList(), timeout);
  }
}
