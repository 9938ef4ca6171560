package dev.muster.cli.reader;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.error.EditDistance;
import java.util.Collection;
import java.util.List;

/**
 * Refuses a misspelt {@code --app}. Every name gets the shared defaults, so the program would
 * otherwise start without its own values.
 */
public final class ApplicationTypo {
  private ApplicationTypo() {}

  /**
   * Fails if the application has no item of its own, and its name is a typo away from that of a
   * visible application that has one.
   *
   * @param served the items that the application's configuration consists of
   */
  public static void check(
      ApiClient api, ConnectionOptions connection, String app, Collection<String> served) {
    if (served.stream().anyMatch(item -> LayerName.isNamedAfter(item, app))) {
      return;
    }
    JsonNode list = api.json(connection.request("GET", "applications").local());
    List<String> configured =
        list.path("applications")
            .valueStream()
            .filter(each -> !each.path("items").isEmpty())
            .map(each -> each.path("name").asText())
            .toList();
    if (configured.contains(app)) {
      return; // Its items are for other profiles or labels.
    }
    for (String other : configured) {
      if (EditDistance.isTypo(app, other)) {
        throw new CliException(
            ("'%1$s' has no item of its own in namespace '%2$s'. Did you mean --app %3$s? If '%1$s'"
                    + " is right, publish an item %1$s.yaml, which may be empty.")
                .formatted(app, connection.namespace(), other),
            422);
      }
    }
  }
}
