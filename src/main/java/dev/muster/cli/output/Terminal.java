package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Writes results to standard output as text or JSON, and everything else to standard error. */
public final class Terminal {
  public static final String FILTERED = "The list is filtered: it shows only what you may read.";

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

  private final PrintStream out;
  private final PrintStream err;
  private final String prefix;
  private final boolean interactive;
  private final boolean showsOutput;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /** The length of the {@link #status} line on the screen. Guarded by {@code this}. */
  private int statusLength;

  private volatile boolean hasFoundNothing;

  @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print results as JSON.")
  public boolean json;

  /** Which of the standard streams go to a terminal. */
  public record Attached(boolean output, boolean error) {}

  public Terminal(PrintStream out, PrintStream err, Attached attached) {
    this(out, err, attached, "");
  }

  private Terminal(PrintStream out, PrintStream err, Attached attached, String prefix) {
    this.prefix = prefix;
    this.out = out;
    this.err = err;
    this.interactive = attached.error;
    this.showsOutput = attached.output;
  }

  /**
   * Returns a wrapper's terminal: it leaves standard output to the program, and marks its lines.
   */
  public Terminal besideProgram() {
    return new Terminal(err, err, new Attached(showsOutput, isAttended()), "muster: ");
  }

  /** Returns whether standard output or standard error goes to a terminal. */
  public boolean isPresent() {
    return interactive || showsOutput;
  }

  /** Returns whether results appear as text on a screen, and not in a file or a pipe. */
  public boolean isOnScreen() {
    return showsOutput && !json;
  }

  /** Prints the result as JSON if that was requested, and otherwise the text. */
  public void result(JsonNode result, String text) {
    result.path("warnings").forEach(warning -> warn(warning.asText()));
    hasFoundNothing = isEmptyList(result);
    status("");
    if (json || !text.isEmpty()) {
      out.println(json ? result.toString() : prefix + printable(text));
    }
  }

  /** Returns whether the last result was an empty list. */
  public boolean hasFoundNothing() {
    return hasFoundNothing;
  }

  /** Recognizes an empty array, and an object that has nothing but empty arrays and scalars. */
  private static boolean isEmptyList(JsonNode result) {
    return result.isArray()
        ? result.isEmpty()
        : result.valueStream().anyMatch(JsonNode::isArray)
            && result.valueStream().allMatch(JsonNode::isEmpty);
  }

  /** Prints a list as a table of the fields, and a note if it is filtered. */
  public void list(ApiClient.Entries entries, String... fields) {
    result(entries.rows(), table(entries.rows(), fields));
    if (entries.isFiltered()) {
      note(FILTERED);
    }
  }

  /** Writes content unchanged. */
  public void content(byte[] bytes) {
    out.writeBytes(bytes);
    out.flush();
  }

  /** Returns whether standard output is closed, as when it is piped to {@code head}. */
  public boolean isClosed() {
    return out.checkError();
  }

  /** Shows a short line that the next output replaces. An empty text only clears it. */
  public synchronized void status(String text) {
    if (statusLength > 0) {
      err.print("\r" + " ".repeat(statusLength) + "\r");
    }
    err.print(printable(text));
    err.flush();
    statusLength = text.length();
  }

  public void note(String text) {
    status("");
    err.println(prefix + printable(text));
  }

  /** Prints a warning once, even if both a plan and its result have it. */
  public void warn(String warning) {
    if (warned.add(warning)) {
      note("Warning: " + warning);
    }
  }

  /** Returns whether a person is likely to read the notes as they appear. */
  public boolean isAttended() {
    return interactive && !json;
  }

  /** Asks a yes-or-no question. Without a terminal, the answer is no. */
  public boolean confirm(String question) {
    var console = interactive ? System.console() : null;
    return console != null
        && String.valueOf(console.readLine("%s [y/N] ", question)).matches("(?i)y(es)?");
  }

  public void error(CliException failure) {
    if (json) {
      err.println(failure.problem());
      return;
    }
    String message =
        switch (failure.problem().path("code").asText()) {
          case "token-needed" -> "Authentication required. Set MUSTER_TOKEN or --token-file.";
          case "harmful-change" -> HarmText.refusal(failure.problem());
          case "check-incomplete" ->
              HarmText.withoutParameters(failure.problem().path("detail").asText());
          default -> failure.getMessage();
        };
    note("Error: " + message);
    problems(failure.problem());
  }

  /** Lists the syntax errors, schema violations and failed items in a response. */
  public void problems(JsonNode response) {
    List<JsonNode> problems = response.path("problems").valueStream().toList();
    // The error message usually quotes the first problem, but not its JSON pointer.
    JsonNode first = response.path("problems").path(0);
    boolean isQuoted =
        first.has("message")
            && response.path("detail").asText().contains(first.path("message").asText());
    if (isQuoted && !first.path("pointer").asText().isEmpty()) {
      note("  at " + first.path("pointer").asText());
    }
    problems.stream().skip(isQuoted ? 1 : 0).forEach(problem -> note("  " + fields(problem)));
    response
        .path("steps")
        .valueStream()
        .filter(step -> step.has("problem"))
        .forEach(
            step -> note("  " + step.path("name").asText() + ": " + fields(step.get("problem"))));
  }

  private static String fields(JsonNode node) {
    return node.isObject()
        ? node.propertyStream()
            .map(field -> field.getKey() + ": " + fields(field.getValue()))
            .collect(Collectors.joining(", "))
        : node.isArray() ? node.toString() : node.asText();
  }

  /** Shows a progress bar while the stream is read. The total is negative if it is unknown. */
  public InputStream withProgress(String label, long totalBytes, InputStream stream) {
    return isAttended() ? new ProgressStream(stream, label, totalBytes, err) : stream;
  }

  /** Reports finished steps: in place on a terminal, and otherwise as a line for each tenth. */
  public void progress(String label, int done, int total) {
    boolean isTenth = done * 10L / total > (done - 1) * 10L / total;
    if (!json && (interactive || isTenth)) {
      err.print(label + " " + done + "/" + total + (interactive && done < total ? "\r" : "\n"));
      err.flush();
    }
  }

  public static String table(JsonNode rows, String... fields) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        Stream.of(fields)
            .map(field -> field.replaceAll("[A-Z]", "-$0").toUpperCase(Locale.ROOT))
            .toList());
    for (JsonNode row : rows) {
      lines.add(Stream.of(fields).map(field -> cell(row.path(field))).toList());
    }
    String format =
        IntStream.range(0, fields.length)
            .map(column ->
                lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(1))
            .mapToObj(width -> "%-" + width + "s")
            .collect(Collectors.joining("  "));
    return lines.stream()
        .map(line -> format.formatted(line.toArray()).stripTrailing())
        .collect(Collectors.joining("\n"));
  }

  /** Formats the fields that have a value, one on each line. */
  public static String details(JsonNode object, String... fields) {
    return Stream.of(fields)
        .filter(field -> object.hasNonNull(field) && !cell(object.path(field)).isEmpty())
        .map(field -> field + ": " + cell(object.path(field)))
        .collect(Collectors.joining("\n"));
  }

  private static String cell(JsonNode value) {
    return value.isArray()
        ? value.valueStream().map(Terminal::cell).collect(Collectors.joining(","))
        : value.asText("-").replaceAll("\\R+(?=.)", "; ").replaceAll("\\s", " ");
  }

  /** Keeps stored text from sending escape sequences to the terminal. */
  private static String printable(String text) {
    return CONTROL.matcher(text.replace("\r\n", "\n")).replaceAll("?");
  }
}
