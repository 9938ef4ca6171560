package dev.muster.boot.nativeimage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.graalvm.nativeimage.RuntimeOptions;
import org.graalvm.nativeimage.VMRuntime;

/**
 * Does in the native executable what {@code java} and {@code bin/muster} do for the jar.
 *
 * <p>GraalVM's own parser is disabled, because it takes {@code -D} and {@code -X} options from
 * anywhere in the command line, including the command that {@code muster lock} runs.
 */
public final class Launcher {
  private static final int EXIT_USAGE = 2;
  private static final Pattern SIZE = Pattern.compile("(\\d+)([kmg]?)");
  private static final Map<String, String> SIZE_OPTIONS =
      Map.of("-Xmx", "MaxHeapSize", "-Xms", "MinHeapSize", "-Xmn", "MaxNewSize");

  private Launcher() {}

  /**
   * Applies the options in {@code JAVA_OPTS} and those that precede the command, starts the runtime
   * and returns the command.
   */
  public static String[] launch(String... arguments) {
    System.setProperty("cli.interactive", Boolean.toString(isTerminal(2)));
    System.setProperty("cli.screen", Boolean.toString(isTerminal(1)));
    SshCryptography.configure();
    List<String> words = Arrays.stream(arguments).takeWhile(word -> !word.equals("--")).toList();
    if (words.contains("run") && !words.contains("server")) {
      apply("-Xmn4m"); // The wrapper allocates little, but would in time fill any young generation.
    }
    String options = System.getenv().getOrDefault("JAVA_OPTS", "");
    if (!words.contains("server") && !words.stream().allMatch(word -> word.startsWith("-"))) {
      // JAVA_OPTS may be meant for the program that a command runs.
      options = System.getenv().getOrDefault("MUSTER_JAVA_OPTS", options);
    }
    // The variables may also hold options that only a JVM knows.
    Arrays.stream(options.split("\\s+"))
        .filter(option -> option.matches("-(D|Xm[xsn]).+"))
        .forEach(Launcher::applyOrExit);
    int count = 0;
    while (count < arguments.length && arguments[count].matches("(?s)-[DX].+")) {
      applyOrExit(arguments[count++]);
    }
    VMRuntime.initialize();
    return Arrays.copyOfRange(arguments, count, arguments.length);
  }

  private static void applyOrExit(String option) {
    try {
      apply(option);
    } catch (RuntimeException e) {
      System.err.printf(
          "Error: Invalid option '%s'. Use -Dname=value, -Xmx, -Xms or -Xmn with a size such as"
              + " 512m, or an -XX: option of GraalVM.%n",
          option);
      System.exit(EXIT_USAGE);
    }
  }

  private static void apply(String option) {
    String[] parts = option.split("=", 2);
    String value = parts.length > 1 ? parts[1] : "";
    if (option.startsWith("-D")) {
      System.setProperty(parts[0].substring(2), value);
    } else if (option.matches("-XX:[+-].+")) {
      RuntimeOptions.set(option.substring(5), option.charAt(4) == '+');
    } else if (option.startsWith("-XX:")) {
      String name = parts[0].substring(4);
      RuntimeOptions.set(name, parseLike(RuntimeOptions.get(name), value));
    } else {
      String name = SIZE_OPTIONS.getOrDefault(option.substring(0, 4), option);
      RuntimeOptions.set(name, parseSize(option.substring(4)));
    }
  }

  private static Object parseLike(Object current, String value) {
    if (current instanceof Long) {
      return parseSize(value);
    }
    return current instanceof Integer ? Integer.valueOf(value) : value;
  }

  private static long parseSize(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new NumberFormatException(text);
    }
    int shift = size.group(2).isEmpty() ? 0 : 10 * ("kmg".indexOf(size.group(2)) + 1);
    return Math.multiplyExact(Long.parseLong(size.group(1)), 1L << shift);
  }

  private static boolean isTerminal(int fileDescriptor) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/" + fileDescriptor))
          .toString()
          .matches("/dev/(pts/|tty).*");
    } catch (IOException notLinux) {
      return false;
    }
  }
}
