package dev.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of one round of {@link BreadthBench}, and the values of their variables. */
final class RoundScript {
  static final String APPLICATION = "app-7";
  static final String ITEM = APPLICATION + "/" + FleetServer.FILE;

  private static final Pattern VARIABLE = Pattern.compile("(?<!\\$)\\{(\\w+)}");

  final List<String> lines;
  private final String round;
  private final Map<String, String> variables = new HashMap<>(Map.of("item", ITEM));

  /** Reads a script. A variable that is not set stands for its name, followed by the round. */
  RoundScript(String name, String round) throws IOException {
    this.round = round;
    lines =
        Files.readAllLines(Path.of("src/test/resources/bench", name)).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
  }

  void set(String name, String value) {
    variables.put(name, value);
  }

  /** Sets variables from a response, by assignments such as {@code session=id secret=secret}. */
  void capture(String assignments, JsonNode response) {
    for (String assignment : assignments.split(" ", -1)) {
      String[] parts = assignment.split("=", 2);
      set(parts[0], response.path(parts[1]).asText());
    }
  }

  String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name ->
            Matcher.quoteReplacement(variables.getOrDefault(name.group(1), name.group(1) + round)));
  }
}
