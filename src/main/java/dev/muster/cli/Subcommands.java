package dev.muster.cli;

import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Gives picocli only the commands that a command line can run. Loading all of them and reading
 * their annotations would take most of a run's time.
 */
final class Subcommands {
  private final Map<String, Supplier<Object>> factories = new LinkedHashMap<>();

  /** Adds a command under the name in its annotation. The help lists commands in this order. */
  void add(String name, Supplier<Object> factory) {
    factories.put(name, factory);
  }

  /** Registers the commands that the arguments name, or all if they might be listed. */
  void register(CommandLine root, List<String> arguments) {
    boolean listsCommands =
        arguments.contains("-h")
            || arguments.contains("--help")
            || (arguments.stream().noneMatch(factories::containsKey)
                && !arguments.contains("--version"));
    // After a leading command, as in "config diff", another command's name means something else.
    boolean leads = !arguments.isEmpty() && factories.containsKey(arguments.getFirst());
    List<String> candidates = leads ? arguments.subList(0, 1) : arguments;
    factories.forEach((name, factory) -> {
      int next = candidates.indexOf(name) + 1;
      if (listsCommands || (next > 0 && next == arguments.size())) {
        root.addSubcommand(name, factory.get());
      } else if (next > 0) {
        root.addSubcommand(name, narrow(factory.get(), arguments.get(next)));
      }
    });
  }

  /**
   * Returns a group such as {@code config} with only the subcommand that the word names. Returns
   * the command unchanged if it has no such subcommand, or may have options of its own.
   */
  private static Object narrow(Object command, String word) {
    if (!(command instanceof Record)
        || command instanceof Runnable
        || command instanceof Callable) {
      return command;
    }
    for (Method method : command.getClass().getDeclaredMethods()) {
      if (method.getName().equals(word) && isNamedAfterMethod(method)) {
        return CommandSpec.wrapWithoutInspection(command)
            .addSubcommand(word, new CommandLine(method));
      }
    }
    return command;
  }

  private static boolean isNamedAfterMethod(Method method) {
    Command command = method.getAnnotation(Command.class);
    return command != null && command.name().equals(CommandSpec.DEFAULT_COMMAND_NAME);
  }
}
