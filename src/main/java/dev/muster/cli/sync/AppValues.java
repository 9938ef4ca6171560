package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.reader.ApplicationTypo;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads an application's effective configuration. References are resolved here, because they may
 * name environment variables, which must not be sent to the server.
 */
final class AppValues {
  /**
   * The configuration in one state of the cluster.
   *
   * @param unresolved the first reference without a value in each key that has one
   * @param problem why the references cannot be resolved, in which case there are no properties
   */
  record Reading(
      EffectiveResponse response,
      SortedMap<String, Property> properties,
      SortedMap<String, String> unresolved,
      @Nullable String problem) {
    SecretMask mask() {
      return new SecretMask(
          response
              .body()
              .path("properties")
              .valueStream()
              .filter(property -> property.path("secret").asBoolean())
              .map(property -> properties.get(property.path("key").asText()))
              .filter(Objects::nonNull)
              .map(Property::value)
              .toList());
    }
  }

  private final ApiClient api;
  private final ConnectionOptions connection;
  private final String app;
  private final Supplier<ApiRequest> request;
  private final @Nullable Function<String, Optional<String>> environment;
  private boolean isNameChecked;
  private @Nullable Reading last;

  /**
   * Creates a reader.
   *
   * @param request reads the configuration
   * @param environment looks up a key that no item defines; null leaves all references as written
   */
  AppValues(
      ApiClient api,
      ConnectionOptions connection,
      String app,
      Supplier<ApiRequest> request,
      @Nullable Function<String, Optional<String>> environment) {
    this.api = api;
    this.connection = connection;
    this.app = app;
    // The server resolves references too, so that it reports a canary with a cycle as failed.
    this.request = () -> request.get().param("resolve", environment != null);
    this.environment = environment;
  }

  /** Reads the configuration. The first read fails if the application's name looks misspelt. */
  Reading read(boolean isLocal) {
    var response = EffectiveResponse.of(api.send(isLocal ? request.get().local() : request.get()));
    if (!isNameChecked) {
      ApplicationTypo.check(api, connection, app, response.revisions().keySet());
      isNameChecked = true;
    }
    last = resolve(response);
    return last;
  }

  /** Like {@link #read}, but loads the content only if it has changed. */
  Reading refresh() throws IOException {
    Reading known = last;
    return known == null
            || !known.response.cluster().equals(api.cluster())
            || api.isModified(request.get(), known.response.etag())
        ? read(false)
        : known;
  }

  /** Long-polls once, and returns whether the last reading is out of date. */
  boolean awaitChange() throws IOException {
    return api.isModified(request.get().waiting(30), Objects.requireNonNull(last).response.etag());
  }

  void requireItems(Map<String, Long> revisions) {
    if (revisions.isEmpty()) {
      throw new CliException(
          "No item configures '" + app + "' in namespace '" + connection.namespace() + "'.");
    }
  }

  private Reading resolve(EffectiveResponse response) {
    SortedMap<String, String> unresolved = new TreeMap<>();
    if (environment == null) {
      return new Reading(response, response.written(), unresolved, null);
    }
    try {
      SortedMap<String, Property> properties =
          ReferenceResolver.resolveAll(
              response.written(),
              environment,
              (key, reference) -> unresolved.putIfAbsent(key, reference));
      return new Reading(response, properties, unresolved, null);
    } catch (MusterException e) {
      return new Reading(response, new TreeMap<>(), unresolved, e.detail());
    }
  }
}
