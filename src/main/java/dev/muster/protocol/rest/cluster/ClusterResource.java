package dev.muster.protocol.rest.cluster;

import dev.muster.access.ClusterSettings;
import dev.muster.access.Rate;
import dev.muster.core.Feature;
import dev.muster.core.State;
import dev.muster.ledger.ClusterStatus;
import dev.muster.ledger.Disk;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** How the cluster does, as the node that is asked sees it; and what is set for all of it. */
@Path("/api/v1/cluster")
@Tag(name = "Cluster")
@Produces(MediaType.APPLICATION_JSON)
public class ClusterResource {
  private final Ledger ledger;
  private final Reads reads;
  private final Digests digests;
  private final ClusterSettings settings;
  private final String version;

  ClusterResource(
      Ledger ledger,
      Reads reads,
      Digests digests,
      ClusterSettings settings,
      @ConfigProperty(name = "quarkus.application.version") String version) {
    this.version = version;
    this.settings = settings;
    this.ledger = ledger;
    this.reads = reads;
    this.digests = digests;
  }

  @GET
  @Operation(
      operationId = "clusterStatus",
      summary = "Returns the cluster's leader, members, log positions and sizes")
  public Uni<HttpResult> status(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads.state(context, query).map(this::status);
  }

  private HttpResult status(State state) {
    ClusterStatus status = ledger.status();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("node", status.node());
    body.put("version", version);
    body.put("startedMillis", ManagementFactory.getRuntimeMXBean().getStartTime());
    body.put("ready", status.ready());
    body.put("leader", status.leader()); // null: none known
    body.put("term", status.term());
    body.put("revision", state.revision());
    body.put("commitPosition", status.commitPosition());
    body.put("appliedPosition", status.appliedPosition());
    body.put("logBytes", status.logBytes());
    body.put("snapshotBytes", status.snapshotBytes());
    body.put("nodes", state.tree().root().subtreeNodes());
    body.put("sessions", state.sessions().size());
    body.put("dataBytes", state.tree().root().subtreeBytes());
    body.put("dataBudgetBytes", state.settings().dataBudgetBytes());
    Disk disk = ledger.disk();
    if (disk != null) {
      body.put("diskBytes", disk.bytes());
      body.put("diskFreeBytes", disk.freeBytes());
    }
    body.put("quorum", status.quorum());
    body.put("failuresTolerated", status.failuresTolerated());
    body.put("members", members(status));
    return HttpResult.of(200, state).withJson(body);
  }

  @GET
  @Path("/members")
  @Operation(operationId = "clusterMembers", summary = "Lists the members of the cluster")
  public Uni<HttpResult> members(@Context RoutingContext context) {
    Query.of(context, Set.of());
    return Uni.createFrom()
        .item(
            () ->
                HttpResult.of(200, ledger.local())
                    .withJson(Map.of("members", members(ledger.status()))));
  }

  private static List<Map<String, Object>> members(ClusterStatus status) {
    return status.members().stream()
        .map(
            member -> {
              Map<String, Object> body = new LinkedHashMap<>();
              body.put("name", member.name());
              body.put("leader", member.name().equals(status.leader()));
              body.put("reachable", member.reachable());
              put(body, "lag", member.lag());
              return body;
            })
        .toList();
  }

  private static void put(Map<String, Object> body, String field, @Nullable Object value) {
    if (value != null) {
      body.put(field, value);
    }
  }

  @GET
  @Path("/digest")
  @Operation(
      operationId = "clusterDigest",
      summary =
          "Returns a digest of this node's state, for comparing nodes at the same `applied`"
              + " position")
  public Uni<HttpResult> digest(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads
        .state(context, query)
        .flatMap(state -> Uni.createFrom().completionStage(digests::newest))
        .map(
            digest -> {
              State state = digest.state();
              Map<String, Object> body = new LinkedHashMap<>();
              body.put("node", ledger.status().node());
              body.put("applied", state.applied());
              body.put("revision", state.revision());
              body.put("chain", "%016x".formatted(state.chain()));
              body.put("sha256", digest.sha256());
              return HttpResult.of(200, state).withJson(body);
            });
  }

  @GET
  @Path("/settings")
  @Operation(operationId = "clusterSettings", summary = "Returns the cluster settings")
  public Uni<HttpResult> settings(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads.state(context, query).map(ClusterResource::settings);
  }

  /** How many requests each node takes in a second; what is absent in a change stays. */
  public record RequestsPerSecond(
      @Nullable Long identityReads,
      @Nullable Long identityWrites,
      @Nullable Long namespaceReads,
      @Nullable Long namespaceWrites) {
    static RequestsPerSecond of(State state) {
      return new RequestsPerSecond(
          ClusterSettings.perSecond(state, Rate.IDENTITY_READS),
          ClusterSettings.perSecond(state, Rate.IDENTITY_WRITES),
          ClusterSettings.perSecond(state, Rate.NAMESPACE_READS),
          ClusterSettings.perSecond(state, Rate.NAMESPACE_WRITES));
    }

    Map<Rate, Long> wish() {
      Map<Rate, Long> wish = new EnumMap<>(Rate.class);
      add(wish, Rate.IDENTITY_READS, identityReads);
      add(wish, Rate.IDENTITY_WRITES, identityWrites);
      add(wish, Rate.NAMESPACE_READS, namespaceReads);
      add(wish, Rate.NAMESPACE_WRITES, namespaceWrites);
      return wish;
    }

    private static void add(Map<Rate, Long> wish, Rate rate, @Nullable Long perSecond) {
      if (perSecond != null) {
        wish.put(rate, perSecond);
      }
    }
  }

  private static HttpResult settings(State state) {
    List<String> features =
        state.settings().features().stream()
            .map(Feature::name)
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
    long revision = ClusterSettings.revision(state);
    return HttpResult.of(200, state)
        .withEtag(revision)
        .withJson(
            Map.of(
                "dataBudgetBytes",
                state.settings().dataBudgetBytes(),
                "requestsPerSecond",
                RequestsPerSecond.of(state),
                "features",
                features,
                "revision",
                revision));
  }

  /** What a client sends to change them; what is absent stays. */
  public record SettingsBody(
      @Nullable Long dataBudgetBytes, @Nullable RequestsPerSecond requestsPerSecond) {
    ClusterSettings.Wish wish() {
      if (dataBudgetBytes == null && requestsPerSecond == null) {
        throw new ServiceException(
                ErrorCode.MISSING_FIELD, "Send 'dataBudgetBytes', 'requestsPerSecond', or both.")
            .with("field", "dataBudgetBytes");
      }
      return new ClusterSettings.Wish(
          dataBudgetBytes, requestsPerSecond == null ? Map.of() : requestsPerSecond.wish());
    }
  }

  @PUT
  @Path("/settings")
  @Operation(
      operationId = "setClusterSettings",
      summary = "Sets the storage quota and the per-node rate limits")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = SettingsBody.class)))
  public Uni<HttpResult> setSettings(@Context RoutingContext context) {
    Query.of(context, Set.of());
    var precondition = ConfigProblems.precondition(context);
    return Bodies.json(context, SettingsBody.class)
        .flatMap(
            body -> {
              ClusterSettings.Wish wish = body.wish();
              var act = Acts.of(context, "settings.put", "cluster/settings", "", "", facts(wish));
              return Uni.createFrom().completionStage(() -> settings.put(wish, precondition, act));
            })
        .map(revision -> settings(ledger.local()));
  }

  private static Map<String, String> facts(ClusterSettings.Wish wish) {
    Map<String, String> facts = new TreeMap<>();
    if (wish.dataBudgetBytes() != null) {
      facts.put("dataBudgetBytes", wish.dataBudgetBytes().toString());
    }
    wish.perSecond().forEach((rate, perSecond) -> facts.put(rate.text(), perSecond.toString()));
    return facts;
  }
}
