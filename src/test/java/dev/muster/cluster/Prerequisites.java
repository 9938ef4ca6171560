package dev.muster.cluster;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * Ends a test that this machine cannot run. With {@code CI=true} the test fails. Otherwise it is
 * skipped, and added to the file {@code SKIPPED_TESTS}, which the summary of the stages prints.
 */
public final class Prerequisites {
  private Prerequisites() {}

  public static boolean isInstalled(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  public static void requireProgram(String program) {
    require(isInstalled(program), program + " on the PATH");
  }

  /** Ends the test unless it has its prerequisite, which completes "The test needs ...". */
  public static void require(boolean isMet, String prerequisite) {
    if (!isMet) {
      failOrSkip(prerequisite, System.getenv());
    }
  }

  static void failOrSkip(String prerequisite, Map<String, String> environment) {
    String reason = callingTest() + " needs " + prerequisite;
    if (Boolean.parseBoolean(environment.get("CI"))) {
      throw new AssertionError(reason);
    }
    if (environment.containsKey("SKIPPED_TESTS")) {
      try {
        Files.writeString(Path.of(environment.get("SKIPPED_TESTS")), reason + "\n", APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new TestAbortedException(reason);
  }

  private static String callingTest() {
    return Arrays.stream(Thread.currentThread().getStackTrace())
        .map(frame -> frame.getClassName().replaceFirst(".*\\.", ""))
        .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
        .findFirst()
        .orElse("A test");
  }
}
