package dev.muster.cli;

import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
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
    var response = EffectiveResponse.of(api.send(request.get().linearizable()));
    Map<String, Long> revisions = response.revisions();
    SortedMap<String, Property> written = response.written();
    etag = response.etag();
    try {
      var values =
          environment == null ? written : ReferenceResolver.resolveAll(written, environment);
      return new Snapshot(Map.of(file, form.write(values, envPrefix)), revisions, null);
    } catch (MusterException e) {
      return new Snapshot(Map.of(), revisions, e.detail());
    }
  }

  @Override
  public boolean awaitChange() throws IOException {
    return api.isModified(request.get().waiting(30), etag);
  }
}
