package dev.muster.format.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "random",
        "path",
        "ifs",
        "bash.env",
        "ld.preload",
        "prompt-command",
        "ps1",
        "home",
        "lc.all",
        "node.options",
        "muster.url",
        "größe",
        "名前",
        "-"
      })
  void refusesAKeyWithoutASafeAndFaithfulName(String key) {
    assertThrows(MusterException.class, () -> write(key, "1", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "sh"})
  void refusesEveryVariableThatTheShellSets(String shell) throws Exception {
    String listing = run(shell, shell.equals("bash") ? "true; compgen -v" : "set");
    for (String line : listing.lines().filter(each -> each.matches("\\w.*")).toList()) {
      assertThrows(MusterException.class, () -> write(line.split("=", 2)[0], "1", ""), line);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "sh"})
  void aShellReadsPrefixedValuesBackAndRunsNothing(String shell) throws Exception {
    for (String value :
        List.of("a[$(echo RAN >&2)]", "it's `echo RAN` \"$0\" !! ü\\\n", "~:~", "")) {
      String file = write("random", value, "APP_") + write("path", "/uploads", "APP_");
      String print = "printf %s \"$APP_RANDOM|$APP_PATH|$PATH\"";
      assertEquals(value + "|/uploads|/kept", run(shell, "PATH=/kept\n" + file + print));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RAN", "LD_", "1", "a b", "$(echo)"})
  void refusesAPrefixThatMakesAnUnsafeName(String prefix) {
    assertThrows(MusterException.class, () -> write("dom", "1", prefix));
  }

  private static String write(String key, String value, String prefix) {
    var property = new Property(key, value, Property.ValueKind.STRING, 0, 0);
    return new String(
        PropertyForm.ENV.write(new TreeMap<>(Map.of(key, property)), prefix),
        StandardCharsets.UTF_8);
  }

  /** Sources a script in an empty environment, and returns its output and its errors. */
  private static String run(String shell, String script) throws Exception {
    var builder = new ProcessBuilder(shell, "-c", ". /dev/stdin").redirectErrorStream(true);
    builder.environment().clear();
    Process process = builder.start();
    try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
      input.write(script);
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
