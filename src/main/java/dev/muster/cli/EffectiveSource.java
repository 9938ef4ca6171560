package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** An application's effective configuration as one file. */
final class EffectiveSource implements SyncSource {
  private final ApiClient api;
  private final Supplier<ApiRequest> request;
  private final String form;
  private final String file;
  private String etag = "";

  /** Creates a source. {@code request} reads the configuration, in any form. */
  EffectiveSource(ApiClient api, Supplier<ApiRequest> request, String form, String file) {
    this.api = api;
    this.request = request;
    this.form = form;
    this.file = file;
  }

  @Override
  public Snapshot read() throws IOException {
    while (true) {
      var rendered = api.send(request.get().param("as", form).linearizable());
      byte[] content;
      try (InputStream body = rendered.body()) {
        content = body.readAllBytes();
      }
      // Only the JSON form names the layers, whose revisions are needed for delivery reports.
      var described = api.send(request.get().linearizable());
      Map<String, Long> revisions = new TreeMap<>();
      for (JsonNode layer : ApiClient.json(described).path("layers")) {
        revisions.put(layer.path("item").asText(), layer.path("revision").asLong());
      }
      etag = ApiClient.etag(rendered);
      if (etag.equals(ApiClient.etag(described))) {
        return new Snapshot(Map.of(file, content), revisions);
      }
    }
  }

  @Override
  public boolean awaitChange() throws IOException {
    return api.isModified(request.get().param("as", form).waiting(30), etag);
  }
}
