package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An application's effective configuration as one file. References are resolved here, because they
 * may name environment variables, which must not be sent to the server.
 */
final class EffectiveSource implements SyncSource {
  /** The forms whose usual readers, Spring and Quarkus, resolve the remaining references. */
  private static final Set<PropertyForm> RESOLVED_BY_READER =
      Set.of(PropertyForm.PROPERTIES, PropertyForm.YAML);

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
  public Snapshot read(boolean isLocal) throws IOException {
    var response = EffectiveResponse.of(api.send(isLocal ? request.get().local() : request.get()));
    Map<String, Long> revisions = response.revisions();
    SortedMap<String, Property> written = response.written();
    etag = response.etag();
    try {
      List<String> unresolved = new ArrayList<>();
      var values =
          environment == null
              ? written
              : ReferenceResolver.resolveAll(
                  written,
                  environment,
                  (key, reference) -> {
                    if (unresolved.isEmpty() && !RESOLVED_BY_READER.contains(form)) {
                      unresolved.add(response.describeUnresolved(key, reference));
                    }
                  });
      return unresolved.isEmpty()
          ? new Snapshot(Map.of(file, form.write(values, envPrefix)), revisions, null)
          : new Snapshot(
              Map.of(),
              revisions,
              unresolved.get(0) + " If the program resolves references, add --keep-references.");
    } catch (MusterException e) {
      return new Snapshot(Map.of(), revisions, e.detail());
    }
  }

  @Override
  public boolean awaitChange() throws IOException {
    return api.isModified(request.get().waiting(30), etag);
  }
}
