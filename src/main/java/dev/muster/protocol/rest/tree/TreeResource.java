package dev.muster.protocol.rest.tree;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.service.tree.TreeService;
import dev.muster.service.tree.TreeService.CreateOptions;
import dev.muster.service.tree.TreeViews.NodeChildren;
import dev.muster.service.tree.TreeViews.NodeData;
import dev.muster.service.tree.TreeViews.NodeDeleted;
import dev.muster.service.tree.TreeViews.NodeStat;
import dev.muster.service.tree.TreeViews.NodeWritten;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.watch.Scope;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import java.nio.charset.StandardCharsets;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/tree")
@Tag(name = "Tree")
public class TreeResource {
  private final TreeService tree;

  TreeResource(TreeService tree) {
    this.tree = tree;
  }

  public record NodePath(@RestPath @Nullable String path) {
    dev.muster.store.core.Path parse() {
      return dev.muster.store.core.Path.of(path == null ? "/" : "/" + path);
    }
  }

  public record CreateParams(
      @Parameter(description = "Creates an ephemeral node in this session") @RestQuery
          @Nullable String session,
      @Parameter(description = "Appends a sequence number to the name") @RestQuery
          boolean sequential,
      @Parameter(description = "Creates a node that expires") @RestQuery @Nullable Long ttlSeconds,
      @Parameter(description = "Creates a node that is deleted after its last child") @RestQuery
          boolean container,
      @Parameter(description = "Creates missing ancestors") @RestQuery boolean parents) {
    CreateOptions options(Precondition precondition) {
      NodeLifetime lifetime = lifetime();
      String secret = session == null ? "" : SessionSecrets.of(context());
      boolean updates =
          precondition instanceof Precondition.Modified
              || precondition instanceof Precondition.Present;
      if (updates && (lifetime != null || sequential || parents)) {
        throw new MusterException(
            ErrorCode.INVALID_PARAMETER,
            "The parameters session, ttlSeconds, container, sequential and parents apply only to"
                + " new nodes and cannot be combined with If-Match.");
      }
      if (sequential && precondition instanceof Precondition.Absent) {
        throw new MusterException(
            ErrorCode.INVALID_HEADER,
            "If-None-Match cannot be used with a sequential node, which is always new.");
      }
      return new CreateOptions(lifetime, secret, sequential, parents);
    }

    private @Nullable NodeLifetime lifetime() {
      if ((session == null ? 0 : 1) + (ttlSeconds == null ? 0 : 1) + (container ? 1 : 0) > 1) {
        throw new MusterException(
            ErrorCode.INVALID_PARAMETER,
            "Send only one of the parameters session, ttlSeconds and container.");
      }
      if (session != null) {
        return new NodeLifetime.Ephemeral(SessionSecrets.id(session));
      }
      if (ttlSeconds != null) {
        return new NodeLifetime.Ttl(
            Seconds.toMillis(
                "node.ttl", ttlSeconds, Limits.NODE_TTL_MILLIS_MIN, Limits.NODE_TTL_MILLIS_MAX));
      }
      return container ? NodeLifetime.container() : null;
    }
  }

  @GET
  @Path("{path:.*}")
  @Operation(operationId = "readNode", summary = "Read or watch a node's data, stat or children")
  @APIResponse(
      responseCode = "200",
      description = "The data, or JSON with `stat` or `children`",
      content = {
        @Content(
            mediaType = MediaType.APPLICATION_OCTET_STREAM,
            schema = @Schema(type = SchemaType.STRING, format = "binary")),
        @Content(
            mediaType = MediaType.APPLICATION_JSON,
            schema = @Schema(oneOf = {NodeStat.class, NodeChildren.class}))
      })
  @Events(
      "`created`, `changed`, `attributes`, `deleted` (`path`, `revision`, `kind`; also `version`"
          + " and `bytes` if the node exists)")
  public Uni<HttpResult> read(
      @BeanParam NodePath path,
      @Parameter(description = "Returns the node's metadata") @RestQuery boolean stat,
      @Parameter(description = "Lists or watches the children") @RestQuery boolean children,
      @Parameter(description = "Watches the whole subtree") @RestQuery @Nullable Boolean recursive,
      @BeanParam PageParams page,
      @BeanParam StreamParams stream,
      @BeanParam PollParams poll) {
    if (stream.isRequested("recursive", "children")) {
      Scope scope =
          Boolean.TRUE.equals(recursive) ? Scope.SUBTREE : children ? Scope.CHILDREN : Scope.NODE;
      ReadOptions options = new ReadParams(poll.consistency()).options();
      return tree.watch(
              call(), new WatchPoint(scope, path.parse()), options, stream.resumeRevision())
          .map(HttpResult::events);
    }
    if (recursive != null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_PARAMETER,
              "The parameter 'recursive' requires `Accept: text/event-stream`.")
          .with("parameter", "recursive");
    }
    if (children) {
      return tree.children(call(), path.parse(), page.cursor(), poll.options())
          .flatMap(HttpResult::json);
    }
    return stat
        ? tree.stat(call(), path.parse(), poll.options()).flatMap(HttpResult::json)
        : tree.data(call(), path.parse(), poll.options())
            .map(result -> HttpResult.from(result, TreeResource::withData));
  }

  private static HttpResult withData(HttpResult head, NodeData node) {
    return (node.callerSpecific() ? head.withHeader("Cache-Control", "no-store") : head)
        .withHeader("Muster-Stat", new String(Json.encode(node.stat()), StandardCharsets.UTF_8))
        .withContent(MediaType.APPLICATION_OCTET_STREAM, node.data());
  }

  @PUT
  @Path("{path:.*}")
  @Operation(
      operationId = "writeNode",
      summary = "Create a node or set its data. Writing identical data changes nothing")
  @Performs(
      value = Action.NODE_PUT,
      unless = {
        @Variant(query = "session", action = Action.TRANSIENT_NODE_PUT),
        @Variant(query = "ttlSeconds", action = Action.TRANSIENT_NODE_PUT),
        @Variant(query = "sequential", action = Action.TRANSIENT_NODE_PUT)
      })
  @Accepts({
    ApiHeader.IF_MATCH,
    ApiHeader.IF_ABSENT,
    ApiHeader.SESSION_SECRET_IF_BOUND,
    ApiHeader.FENCE
  })
  @RawBody
  @Statuses(201)
  public Uni<Versioned<NodeWritten>> write(
      @BeanParam NodePath path, @BeanParam CreateParams create) {
    Call call = call();
    var node = path.parse();
    Precondition precondition = precondition();
    CreateOptions options = create.options(precondition);
    return Bodies.bytes(context(), RequestLimits.BODY_BYTES_MAX)
        .flatMap(data -> tree.put(call, node, Bytes.wrap(data), options, precondition));
  }

  @DELETE
  @Path("{path:.*}")
  @Operation(operationId = "deleteNode", summary = "Delete a node or a subtree")
  @Performs(Action.NODE_DELETE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  public Uni<Versioned<NodeDeleted>> delete(
      @BeanParam NodePath path,
      @Parameter(description = "Also deletes the descendants") @RestQuery boolean recursive,
      @Parameter(description = "Requires that the node's `subtreeRevision` is at most this")
          @RestQuery
          @Nullable Long unchangedSince) {
    Precondition precondition = precondition();
    if (precondition instanceof Precondition.Absent) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "'If-None-Match: *' cannot be used with DELETE.");
    }
    return tree.delete(call(), path.parse(), recursive, precondition, unchangedSince);
  }
}
