package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;

/** Describes the keys whose values from Muster are not in use. */
public final class KeyText {
  private KeyText() {}

  public static List<String> ofProcess(JsonNode process) {
    String name = ProcessText.name(process);
    List<String> build = names(process.path("buildKeys"));
    List<String> restart =
        names(process.path("restartKeys")).stream().filter(key -> !build.contains(key)).toList();
    return Stream.of(
            line(name + " needs a restart for ", restart),
            line(name + " needs a new build for ", build),
            line(name + " overrides ", names(process.path("overriddenKeys"))),
            line(name + " has so far not read ", unread(process)))
        .flatMap(List::stream)
        .toList();
  }

  public static List<String> ofRollout(JsonNode progress) {
    return Stream.of(
            line("Only a new build can apply: ", names(progress.path("buildKeys"))),
            line("Not read so far: ", unread(progress)))
        .flatMap(List::stream)
        .toList();
  }

  private static List<String> unread(JsonNode owner) {
    return owner
        .path("unreadKeys")
        .valueStream()
        .map(each ->
            each.path("key").asText()
                + (each.hasNonNull("similar")
                    ? " (did you mean " + each.path("similar").asText() + "?)"
                    : ""))
        .toList();
  }

  private static List<String> names(JsonNode keys) {
    return keys.valueStream().map(JsonNode::asText).toList();
  }

  private static List<String> line(String start, List<String> keys) {
    return keys.isEmpty() ? List.of() : List.of(start + String.join(", ", keys));
  }
}
