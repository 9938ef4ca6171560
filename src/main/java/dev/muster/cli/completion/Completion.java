package dev.muster.cli.completion;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Connects a shell with the {@link Candidates}. For each Tab, the shell's script runs {@code muster
 * __complete SHELL LINE}. The first line of the output is {@code files} if the shell should offer
 * files. Otherwise it is {@code words}, and each further line is a candidate.
 */
public final class Completion {
  /** The first argument of the script's calls. */
  public static final String COMMAND = "__complete";

  /** Names come from the cluster, so they must never pass through eval or compgen -W. */
  public static final String SCRIPT =
      """
      # Completion for muster in bash and zsh. Load it with: source <(muster completion)

      _muster_bash() {
        local kind keys
        COMPREPLY=()
        {
          read -r kind
          while IFS= read -r keys; do COMPREPLY+=("$2$keys"); done
        } < <("${1/#\\~/$HOME}" __complete bash "${COMP_LINE:0:COMP_POINT}" </dev/null 2>/dev/null)
        [ "$kind" != files ] || compopt -o default 2>/dev/null
      }

      _muster_zsh() {
        local -a lines
        lines=("${(@f)$("${words[1]/#\\~/$HOME}" __complete zsh "${words[1,CURRENT-1]} ${words[CURRENT]}" </dev/null 2>/dev/null)}")
        if [ "${lines[1]}" = files ]; then
          compset -P '--[a-z-]##='
          _files
        else
          compadd -- "${(@)lines[2,-1]}"
        fi
      }

      if [ -n "${ZSH_VERSION-}" ]; then
        command -v compdef >/dev/null || { autoload -Uz compinit && compinit; }
        compdef _muster_zsh muster
      else
        complete -F _muster_bash muster
      fi
      """;

  private Completion() {}

  /**
   * Answers a call of the script.
   *
   * @param commandsFor returns the root command, with the subcommands that its arguments need
   */
  public static int run(
      String shell,
      String text,
      Function<List<String>, CommandLine> commandsFor,
      ConnectionOptions connection,
      Terminal terminal) {
    TypedLine line = TypedLine.parse(text, connection.variable("HOME").orElse("~"));
    connection.followsCurrentContext = true;
    Candidates candidates = Candidates.of(line, commandsFor.apply(line.arguments()), connection);
    // Zsh quotes a candidate itself. Bash inserts it as it is.
    Stream<String> words =
        candidates.words().stream()
            .flatMap(word -> shell.equals("bash") ? line.keysFor(word).stream() : Stream.of(word));
    terminal.content(
        Stream.concat(Stream.of(candidates.areFiles() ? "files" : "words"), words)
            .collect(Collectors.joining("\n", "", "\n"))
            .getBytes(UTF_8));
    return 0;
  }
}
