package dev.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Looks for known causes of failures on macOS and Windows. {@code .ci/platforms} runs stand-ins.
 */
class PortabilityTest {
  private static final Pattern NEWER_THAN_BASH_3 =
      anyOf(
          "\\b(mapfile|readarray|coproc|globstar|BASHPID|EPOCH\\w+|wait -n)\\b",
          "\\b(declare|local) -[Agn]",
          "\\$\\{\\w+(,|\\^|@[A-Z]|\\[-)",
          "&>>|\\|&|;&|\\[ -v ");
  private static final Pattern GNU_ONLY =
      anyOf(
          "(^|[|;&(])\\s*(timeout|nproc|tac|shuf|setsid|sha256sum|watch)\\b",
          "\\b(sed -i |grep -\\w*P|stat -c|date -d|base64 -w|head -n -|xargs -d|find .*-printf)",
          "\\b(cp|mv|rm|ln|env|sed|head|tail|mktemp) --\\w");
  private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");

  /** Comments, which an interactive zsh does not have, and patterns that match no file. */
  private static final Pattern NEEDS_QUOTES_IN_ZSH = Pattern.compile("(^|\\s)#|[\\w/][?\\[]");

  /** History expansion, and modifiers such as {@code $host:h}. */
  private static final Pattern NEEDS_SINGLE_QUOTES_IN_ZSH =
      Pattern.compile("!\\w|\\$\\w+:[a-zA-Z]");

  private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/tutorial/basics.md",
        "docs/tutorial/first-steps.md",
        "docs/tutorial/installation.md"
      })
  void commandsCanBePastedIntoZsh(String page) throws IOException {
    List<String> commands =
        SHELL_BLOCK
            .matcher(Files.readString(Path.of(page)))
            .results()
            .flatMap(block -> block.group(1).lines())
            .toList();
    assertFalse(commands.isEmpty());
    assertEquals(List.of(), commands.stream().filter(PortabilityTest::failsWhenPasted).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "start",
        "cluster",
        "verify",
        "test",
        "bench",
        ".ci/jvm.sh",
        ".ci/stages.sh",
        "dashboard/verify",
        "examples/fleet",
        "examples/start",
        "examples/processes.sh",
        "src/main/dist/bin/muster",
        "src/main/dist/bin/muster-cluster",
        "src/main/dist/bin/muster-install",
        "src/main/dist/jvm/command",
        "src/main/dist/jvm/launch",
        "src/main/dist/jvm/startup-cache",
        "src/main/dist/jvm/train",
        "src/main/dist/jvm/user-options"
      })
  void scriptsNeedOnlyBash3AndBsdTools(String script) throws IOException {
    assertEquals(
        List.of(),
        Files.readAllLines(Path.of(script)).stream()
            .filter(line -> !line.strip().startsWith("#") && needsLinux(line))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./start  # build",
        "curl $ns/a?b=c",
        "echo \"a!b\"",
        "echo $image:latest",
        "wait -n",
        "a | timeout 5 b",
        "sed -i s/a/b/ c"
      })
  void controlIsDetected(String command) {
    assertTrue(failsWhenPasted(command));
  }

  /** Git for Windows checks a link out as a text file that contains the target's path. */
  @ParameterizedTest
  @ValueSource(strings = {"docs", "k8s", "src"})
  void folderHasNoSymbolicLinks(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      assertEquals(List.of(), files.filter(Files::isSymbolicLink).toList());
    }
  }

  /** Otherwise, cmd.exe can miss a label. */
  @Test
  void batchFileHasCrlfLineEndings() throws IOException {
    assertFalse(
        Files.readString(Path.of("src/main/dist/bin/muster.cmd"))
            .replace("\r\n", "")
            .contains("\n"));
  }

  private static boolean failsWhenPasted(String command) {
    return needsLinux(command)
        || NEEDS_QUOTES_IN_ZSH.matcher(QUOTED.matcher(command).replaceAll("")).find()
        || NEEDS_SINGLE_QUOTES_IN_ZSH.matcher(command.replaceAll("'[^']*'", "")).find();
  }

  private static boolean needsLinux(String line) {
    return NEWER_THAN_BASH_3.matcher(line).find() || GNU_ONLY.matcher(line).find();
  }

  private static Pattern anyOf(String... patterns) {
    return Pattern.compile(String.join("|", patterns));
  }
}
