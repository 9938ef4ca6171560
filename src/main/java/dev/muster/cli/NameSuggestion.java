package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.error.EditDistance;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.ParseResult;

/**
 * Suggests the name that a user probably meant, after the server has reported an unknown one. The
 * candidates come from the API's lists, so they are limited to what the user may see.
 */
final class NameSuggestion {
  private static final int EDITS_MAX = 2;

  /** A list of a namespace, and the field of the response that has its entries. */
  private record Listing(String path, String field, boolean isPaged) {}

  private static final Map<String, Listing> LISTINGS_BY_ERROR =
      Map.of(
          "unknown-item", new Listing("configs", "items", true),
          "unknown-rollout", new Listing("rollouts", "rollouts", true),
          "unknown-application", new Listing("applications", "applications", false));

  private NameSuggestion() {}

  /** Prints the most similar name, if one is close. Does nothing without a terminal. */
  static void show(
      ConnectionOptions connection, Terminal terminal, ParseResult command, CliException failure) {
    Listing listing = LISTINGS_BY_ERROR.get(failure.problem().path("code").asText());
    Object subject =
        command.matchedOptionValue("--app", command.<Object>matchedPositionalValue(0, ""));
    if (listing == null || !terminal.isAttended() || !(subject instanceof String typed)) {
      return;
    }
    names(connection, listing)
        .min(Comparator.comparingInt(name -> EditDistance.between(typed, name)))
        .filter(name -> !name.equals(typed) && EditDistance.between(typed, name) <= EDITS_MAX)
        .ifPresent(name -> terminal.note("Did you mean '" + name + "'?"));
  }

  private static Stream<String> names(ConnectionOptions connection, Listing listing) {
    try {
      ApiClient api = connection.open();
      Supplier<ApiRequest> request = () -> connection.request("GET", listing.path).local();
      JsonNode entries =
          listing.isPaged
              ? api.listVisible(listing.field, request).rows()
              : api.json(request.get()).path(listing.field);
      return entries.valueStream().map(entry -> entry.path("name").asText());
    } catch (IOException | CliException unavailable) {
      return Stream.empty(); // The command's own error has been reported.
    }
  }
}
