package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

class SubcommandsTest {
  @Command(name = "group")
  record Group(int code) {
    @Command
    int first() {
      return code;
    }

    @Command(name = "second", aliases = "other")
    int renamed() {
      return code + 1;
    }
  }

  @Test
  void createsOnlyTheNamedSubcommand() {
    var subcommands = new Subcommands();
    subcommands.add("group", () -> new Group(7));
    subcommands.add(
        "unused",
        () -> {
          throw new AssertionError("The arguments do not name this command.");
        });
    var root = new CommandLine(CommandSpec.create());
    subcommands.register(root, List.of("group", "first", "unused"));

    assertEquals(Set.of("first"), root.getSubcommands().get("group").getSubcommands().keySet());
    assertEquals(7, root.execute("group", "first"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"second", "other"})
  void findsASubcommandThatIsNotNamedAfterItsMethod(String word) {
    var subcommands = new Subcommands();
    subcommands.add("group", () -> new Group(7));
    var root = new CommandLine(CommandSpec.create());
    subcommands.register(root, List.of("group", word));

    assertEquals(8, root.execute("group", word));
  }

  @ParameterizedTest
  @ValueSource(strings = {"config get", "backup verify", "restore cluster"})
  void usageErrorShowsTheWholeHelpOfTheCommand(String command) {
    String error = output(command + " --json");
    assertTrue(error.endsWith(output(command + " --help")), error);
  }

  private static String output(String line) {
    var bytes = new ByteArrayOutputStream();
    var stream = new PrintStream(bytes, true, UTF_8);
    new Cli(Map.of(), stream, stream, new Terminal.Attached(false, false), () -> {})
        .execute(line.split(" ", -1));
    return bytes.toString(UTF_8);
  }
}
