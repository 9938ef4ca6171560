package dev.muster.protocol.rest.discovery.bridge;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.bridge.follow.ConfigSnapshot;
import dev.muster.bridge.follow.NamespaceSetup;
import dev.muster.bridge.service.SnapshotService;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/snapshot")
@Tag(name = "Configuration")
public class SnapshotResource {
  private final SnapshotService snapshots;

  SnapshotResource(SnapshotService snapshots) {
    this.snapshots = snapshots;
  }

  @GET
  @Operation(
      operationId = "getConfigSnapshot",
      summary = "Get all items and schemas at one revision",
      description =
          "A bridge of type `muster` follows the configuration with this request. The read is"
              + " always linearizable. Secrets are included if the caller may reveal them.")
  public Uni<Versioned<ConfigSnapshot>> get(
      @RestPath String namespace,
      @Parameter(description = "The prefixes of the items, one on each line; all items by default")
          @RestQuery
          @Nullable String prefixes,
      @Parameter(description = "Leaves out the items and schemas") @RestQuery boolean versionOnly) {
    List<String> selected = prefixes == null ? List.of("") : List.of(prefixes.split("\n", -1));
    return snapshots.get(call(), namespace, selected, versionOnly);
  }

  @GET
  @Path("/standby")
  @Operation(
      operationId = "getStandbySnapshot",
      summary = "Get all items and schemas with the namespace's setup, for a standby",
      description =
          "Roles, token hashes and the credentials of the Git source and webhooks also need"
              + " `reveal` on all items and `admin` on `/standby`.")
  public Uni<Versioned<ConfigSnapshot>> getWithSetup(
      @RestPath String namespace,
      @Parameter(description = "Asks for roles, token hashes and credentials") @RestQuery
          boolean access,
      @Parameter(description = "Leaves out the items, schemas and setup") @RestQuery
          boolean versionOnly) {
    return snapshots.getWithSetup(call(), namespace, access, versionOnly);
  }

  @GET
  @Path("/label")
  @Operation(
      operationId = "getLabelSnapshot",
      summary = "Get the files of a Spring label, for a standby")
  public Uni<Versioned<NamespaceSetup.LabelSnapshot>> getLabel(
      @RestPath String namespace,
      @Parameter(description = "The branch or tag") @RestQuery @Nullable String name) {
    return snapshots.getLabel(call(), namespace, Objects.requireNonNullElse(name, ""));
  }
}
