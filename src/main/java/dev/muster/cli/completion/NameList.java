package dev.muster.cli.completion;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The API's lists of names. They need no quorum, and have only what the user may see. */
public enum NameList {
  NAMESPACES("namespaces", "namespaces"),
  ITEMS("configs", "items"),
  SERVICES("services", "services"),
  ROLLOUTS("rollouts", "rollouts"),
  APPLICATIONS("applications", "applications");

  private final String path;
  private final String field;

  NameList(String path, String field) {
    this.path = path;
    this.field = field;
  }

  /** Returns the names that start with a prefix, or none if the list cannot be read. */
  public List<String> read(ConnectionOptions connection, String prefix) {
    try {
      ApiClient api = connection.open();
      Supplier<ApiRequest> request = () -> request(connection, prefix).local();
      JsonNode entries =
          this == APPLICATIONS
              ? api.json(request.get()).path(field)
              : api.listVisible(field, request).rows();
      return entries
          .valueStream()
          .map(entry -> entry.path("name").asText())
          .filter(name -> name.startsWith(prefix))
          .toList();
    } catch (IOException | CliException unavailable) {
      return List.of();
    }
  }

  private ApiRequest request(ConnectionOptions connection, String prefix) {
    return this == NAMESPACES
        ? new ApiRequest("GET", path)
        : connection
            .request("GET", path)
            .param("prefix", this == ITEMS && !prefix.isEmpty() ? prefix : null);
  }
}
