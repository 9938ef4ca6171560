package dev.muster.cli.completion;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ContextsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The words that can complete a line. A parameter's label selects them, so a new command needs no
 * code here.
 *
 * @param areFiles whether the shell should offer files instead
 */
record Candidates(List<String> words, boolean areFiles) {
  /** The shell is blocked meanwhile, so a cluster that does not answer by then offers nothing. */
  private static final long WAIT_MILLIS = 2_000;

  private static final Candidates NONE = new Candidates(List.of(), false);
  private static final Set<String> FILE_LABELS = Set.of("FILE", "DIR", "COMMAND");
  private static final Map<String, NameList> LISTS_BY_LABEL =
      Map.of(
          "NAMESPACE", NameList.NAMESPACES,
          "ITEM", NameList.ITEMS,
          "ITEM KEY", NameList.ITEMS,
          "SERVICE", NameList.SERVICES,
          "APP", NameList.APPLICATIONS);

  /** Parses the line, which also sets the connection options that it has. */
  static Candidates of(TypedLine line, CommandLine root, ConnectionOptions connection) {
    List<String> before = line.arguments();
    String current = line.current();
    tolerateErrors(root);
    ParseResult parsed = root.parseArgs(before.toArray(String[]::new));
    while (parsed.hasSubcommand() && parsed.unmatched().isEmpty()) {
      parsed = parsed.subcommand();
    }
    if (!parsed.unmatched().isEmpty()) {
      return NONE; // After a misspelt --context, the names would be another cluster's.
    }
    CommandSpec command = parsed.commandSpec();

    boolean allowsOptions = !before.contains("--");
    OptionSpec previous =
        before.isEmpty() ? null : command.optionsMap().get(before.get(before.size() - 1));
    if (allowsOptions && previous != null && previous.arity().min() > 0) {
      return values(previous, "", current, connection);
    }
    if (allowsOptions && current.startsWith("-")) {
      return options(command, current, connection);
    }

    int index =
        parsed.matchedPositionalsSet().stream()
            .mapToInt(each -> each.originalStringValues().size())
            .sum();
    Candidates values =
        command.positionalParameters().stream()
            .filter(each -> each.index().contains(index))
            .findFirst()
            .map(each -> values(each, "", current, connection))
            .orElse(NONE);
    List<String> words = new ArrayList<>(values.words);
    words.removeIf(word -> allowsOptions && word.startsWith("-"));
    if (index == 0) {
      words.addAll(matching(command.subcommands().keySet().stream(), "", current).words);
    }
    return new Candidates(words, values.areFiles);
  }

  /** An unfinished line lacks required arguments. */
  private static void tolerateErrors(CommandLine command) {
    command.getCommandSpec().parser().collectErrors(true);
    command.getSubcommands().values().forEach(Candidates::tolerateErrors);
  }

  /** Completes an option's name, or the value in {@code --name=value}. */
  private static Candidates options(
      CommandSpec command, String current, ConnectionOptions connection) {
    int equals = current.indexOf('=');
    OptionSpec option = equals < 0 ? null : command.optionsMap().get(current.substring(0, equals));
    if (option != null) {
      return values(
          option, current.substring(0, equals + 1), current.substring(equals + 1), connection);
    }
    Stream<String> names =
        command.options().stream()
            .filter(each -> !each.hidden())
            .flatMap(each -> Stream.of(each.names()));
    return matching(names, "", current);
  }

  /** Completes a value that follows {@code head} in its word, and starts with {@code prefix}. */
  private static Candidates values(
      ArgSpec argument, String head, String prefix, ConnectionOptions connection) {
    String label = argument.paramLabel();
    NameList list =
        argument.isPositional() && label.equals("PREFIX")
            ? NameList.ITEMS
            : LISTS_BY_LABEL.get(label);
    if (list != null) {
      List<String> names =
          CompletableFuture.supplyAsync(() -> list.read(connection, prefix))
              .completeOnTimeout(List.of(), WAIT_MILLIS, TimeUnit.MILLISECONDS)
              .join();
      return matching(names.stream(), head, prefix);
    } else if (label.equals("CONTEXT")) {
      return matching(contexts(connection), head, prefix);
    } else if (argument.completionCandidates() != null) {
      return matching(
          StreamSupport.stream(argument.completionCandidates().spliterator(), false), head, prefix);
    } else if (label.matches("[a-z]+(\\|[a-z]+)+")) {
      return matching(Stream.of(label.split("\\|", -1)), head, prefix);
    }
    return new Candidates(List.of(), argument.type() == Path.class || FILE_LABELS.contains(label));
  }

  private static Stream<String> contexts(ConnectionOptions connection) {
    try {
      return ContextsFile.of(connection).read().contexts.keySet().stream();
    } catch (IOException | CliException unreadable) {
      return Stream.empty();
    }
  }

  /** Leaves out names with control characters, which would be keys or lines of their own. */
  private static Candidates matching(Stream<String> names, String head, String prefix) {
    return new Candidates(
        names
            .filter(name -> name.startsWith(prefix))
            .filter(name -> name.chars().noneMatch(Character::isISOControl))
            .map(name -> head + name)
            .toList(),
        false);
  }
}
