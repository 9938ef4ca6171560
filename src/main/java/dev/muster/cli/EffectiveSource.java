package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An application's effective configuration as one file. References are resolved here, because they
 * may name environment variables, which must not be sent to the server.
 */
final class EffectiveSource implements SyncSource {
  private final ApiClient api;
  private final Supplier<ApiRequest> request;
  private final PropertyForm form;
  private final String envPrefix;
  private final String file;
  private final @Nullable Function<String, Optional<String>> environment;
  private String etag = "";

  /**
   * Creates a source.
   *
   * @param request reads the configuration
   * @param environment looks up a key that no item defines; null leaves all references as written
   */
  EffectiveSource(
      ApiClient api,
      Supplier<ApiRequest> request,
      PropertyForm form,
      String envPrefix,
      String file,
      @Nullable Function<String, Optional<String>> environment) {
    this.api = api;
    // The server resolves references too, so that it reports a canary with a cycle as failed.
    this.request = () -> request.get().param("resolve", environment != null);
    this.form = form;
    this.envPrefix = envPrefix;
    this.file = file;
    this.environment = environment;
  }

  @Override
  public Snapshot read() throws IOException {
    var response = api.send(request.get().linearizable());
    JsonNode configuration = ApiClient.json(response);
    for (JsonNode ignored : configuration.path("ignored")) {
      if (ignored.path("withheld").asBoolean()) {
        throw new CliException(
            "The secret item '"
                + ignored.path("item").asText()
                + "' requires the reveal permission.",
            403);
      }
    }
    Map<String, Long> revisions = new TreeMap<>();
    for (JsonNode layer : configuration.path("layers")) {
      revisions.put(layer.path("item").asText(), layer.path("revision").asLong());
    }
    SortedMap<String, Property> written = new TreeMap<>();
    for (JsonNode property : configuration.path("properties")) {
      written.put(property.path("key").asText(), asWritten(property));
    }
    etag = ApiClient.etag(response);
    try {
      var values =
          environment == null ? written : ReferenceResolver.resolveAll(written, environment);
      return new Snapshot(Map.of(file, form.write(values, envPrefix)), revisions, null);
    } catch (MusterException e) {
      return new Snapshot(Map.of(), revisions, e.detail());
    }
  }

  /** Undoes the server's resolution. A reference that gave a number or boolean stays typed. */
  private static Property asWritten(JsonNode property) {
    String key = property.path("key").asText();
    var kind =
        ValueKind.valueOf(
            property.path("kind").asText().toUpperCase(Locale.ROOT).replace('-', '_'));
    boolean hasReferences = property.has("raw");
    return new Property(
        key,
        property.path(hasReferences ? "raw" : "value").asText(),
        hasReferences && kind != ValueKind.STRING ? ValueKind.REFERENCE : kind,
        0,
        0,
        property.has("path")
            ? property.path("path").valueStream().map(JsonNode::asText).toList()
            : null);
  }

  @Override
  public boolean awaitChange() throws IOException {
    return api.isModified(request.get().waiting(30), etag);
  }
}
