package dev.muster.protocol.rest.config.source;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.gitsource.PushSignature;
import dev.muster.gitsource.SourceDryRun.SourcePreview;
import dev.muster.gitsource.service.GitSource;
import dev.muster.gitsource.service.SourceService;
import dev.muster.gitsource.service.SourceService.SyncTriggered;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/source")
@Tag(name = "Configuration")
public class SourceResource {
  private static final String COMMIT =
      "A commit id, or `newest`. Reports only on that commit and those of its author that arrived with it";

  private final SourceService sources;

  SourceResource(SourceService sources) {
    this.sources = sources;
  }

  @GET
  @Operation(operationId = "getSource", summary = "Get a Git source, its status and its drift")
  public Uni<Versioned<GitSource>> get(
      @RestPath String namespace,
      @Parameter(description = COMMIT) @RestQuery @Nullable String commit,
      @BeanParam ReadParams read) {
    return sources.get(call(), namespace, commit, read.options());
  }

  @PUT
  @Operation(
      operationId = "putSource",
      summary = "Make a namespace follow a Git branch",
      description =
          "Responds with 409, and stores nothing, if the first sync would do harm, such as deleting items that have no file. That sync runs in the background.")
  @Performs(Action.SOURCE_PUT)
  @Statuses(201)
  public Uni<Versioned<GitSource>> put(
      @RestPath String namespace, @BeanParam AllowParam allow, SourceBody body) {
    return sources.put(call(), namespace, body.toSettings(), body.toCredentials(), allow.options());
  }

  @POST
  @Path("/preview")
  @Operation(
      operationId = "previewSource",
      summary = "Show what connecting a Git source would create, replace and delete",
      description =
          "Fetches the commit and stores nothing. Responds with 409 if the sync would fail or do harm.")
  @Performs(Action.SOURCE_PREVIEW)
  public Uni<Versioned<SourcePreview>> preview(
      @RestPath String namespace, @BeanParam AllowParam allow, SourceBody body) {
    return sources.preview(
        call(), namespace, body.toSettings(), body.toCredentials(), allow.options());
  }

  @DELETE
  @Operation(operationId = "deleteSource", summary = "Stop following Git and keep the items")
  @Performs(Action.SOURCE_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(@RestPath String namespace) {
    return sources.delete(call(), namespace, precondition());
  }

  @POST
  @Path("/sync")
  @Operation(
      operationId = "syncSource",
      summary = "Sync a Git source now",
      description =
          "Responds with 200 if the newest commit is published, and with 409 if the sync failed or"
              + " is blocked. 202 means that the commit waits for a review or a rollout, or that the"
              + " sync has not ended after "
              + SourceService.SYNC_WAIT_SECONDS
              + " seconds. `allow` covers the commits that wait already, or the one that `commit` names.")
  @Performs(Action.SOURCE_SYNC)
  @Statuses(202)
  public Uni<Versioned<GitSource>> sync(
      @RestPath String namespace,
      @Parameter(description = "Applies the commit even if it is not new, which reverts drift")
          @RestQuery
          boolean reapply,
      @Parameter(description = COMMIT) @RestQuery @Nullable String commit,
      @BeanParam AllowParam allow) {
    return sources.sync(call(), namespace, reapply, commit, allow.options());
  }

  @POST
  @Path("/webhook")
  @Operation(
      operationId = "notifySource",
      summary = "Receive a Git host's push webhook",
      description =
          "Starts a sync. If the source has a `webhookSecret`, the request needs no token but that in"
              + " `X-Gitlab-Token`, a Standard Webhooks signature in `webhook-signature`, or the"
              + " event's HMAC-SHA256 in `X-Hub-Signature-256`,"
              + " `X-Gitea-Signature` or `X-Hub-Signature`.")
  @Performs(Action.SOURCE_SYNC)
  @RawBody("application/json")
  @Statuses(202)
  public Uni<Versioned<SyncTriggered>> webhook(@RestPath String namespace) {
    RoutingContext context = context();
    return sources.notifyPush(
        call(),
        namespace,
        PushSignature.of(context.request()::getHeader),
        parts -> Bodies.stream(context, RequestLimits.PUSH_EVENT_BYTES_MAX, parts));
  }
}
