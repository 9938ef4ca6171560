package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.okOrAccepted;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.participant;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.queuePosition;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.token;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.ClaimStatus;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.JsonText;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.binding.Watchable;
import dev.muster.protocol.rest.coordination.CoordinationHttp.AcquireParams;
import dev.muster.protocol.rest.coordination.CoordinationHttp.LockSettings;
import dev.muster.protocol.rest.coordination.CoordinationHttp.ReleaseParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.ClaimService;
import dev.muster.service.coordination.ClaimService.ClaimsReleased;
import dev.muster.service.coordination.ClaimService.Proclaimed;
import dev.muster.service.coordination.SyncService;
import dev.muster.service.coordination.SyncService.ElectionPage;
import dev.muster.service.coordination.SyncService.SyncConfigured;
import dev.muster.service.coordination.SyncService.SyncDeleted;
import dev.muster.service.coordination.SyncViews.Election;
import dev.muster.service.watch.Read;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/elections")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class ElectionsResource {
  private final SyncService elections;
  private final ClaimService claims;

  ElectionsResource(SyncService elections, ClaimService claims) {
    this.elections = elections;
    this.claims = claims;
  }

  public record ElectionPath(@RestPath String namespace, @RestPath String election) {
    SyncKey key() {
      return new SyncKey(NamespaceChecks.requireName(namespace), SyncKind.ELECTION, election);
    }
  }

  /** What a leader publishes to the election's observers. */
  public record Proclamation(
      @Nullable String address, @Schema(implementation = Object.class) @Nullable JsonText data) {
    Claim claim() {
      Map<String, Object> json = new LinkedHashMap<>();
      if (address != null) {
        json.put("address", address);
      }
      if (data != null) {
        json.put("data", new RawValue(data.text()));
      }
      return new Claim(1, "", Bytes.wrap(Json.encode(json)));
    }
  }

  public record CandidateStatus(
      String session, boolean leads, @Nullable Long term, @Nullable Long position, long revision) {}

  @GET
  @Operation(
      operationId = "listElections",
      summary = "Lists elections that are in use or configured (supports long polling)")
  public Uni<Versioned<ElectionPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return elections.listElections(call(), namespace, page.cursor(), poll.options());
  }

  @GET
  @Path("/{election}")
  @Operation(
      operationId = "getElection",
      summary =
          "Returns an election's leader, term, proclamation and candidates (supports long"
              + " polling and SSE)")
  @APIResponseSchema(Election.class)
  @Events(
      "`elected`, `proclaimed`, `gone` (`session`, `term`, `proclamation`), `queued`, `left`, `settings`")
  public Uni<HttpResult> get(
      @BeanParam ElectionPath path, @BeanParam PollParams poll, @BeanParam StreamParams stream) {
    return stream.isRequested()
        ? elections
            .watch(
                call(),
                path.key(),
                new ReadParams(poll.consistency()).options(),
                stream.resumeRevision())
            .map(HttpResult::events)
        : watch(path)
            .run(call(), poll.options())
            .map(result -> HttpResult.from(result, HttpResult::withJson));
  }

  @Watchable("get")
  Read<byte[]> watch(ElectionPath path) {
    return elections.getElection(path.key(), Json::encode);
  }

  @PUT
  @Path("/{election}")
  @Operation(
      operationId = "putElection",
      summary = "Sets the delay before a new leader is elected after the leader's session expires")
  @Performs(Action.ELECTION_PUT)
  public Uni<Versioned<SyncConfigured>> put(@BeanParam ElectionPath path, LockSettings body) {
    return elections.configure(call(), path.key(), null, body.lockDelaySeconds());
  }

  @DELETE
  @Path("/{election}")
  @Operation(
      operationId = "deleteElection",
      summary = "Deletes an unused election and its settings")
  @Performs(Action.ELECTION_DELETE)
  public Uni<Versioned<SyncDeleted>> delete(@BeanParam ElectionPath path) {
    return elections.delete(call(), path.key());
  }

  @PUT
  @Path("/{election}/candidates/{session}")
  @Operation(
      operationId = "campaign",
      summary = "Enters a session as a candidate, optionally waiting until it is elected",
      description =
          "Works like acquiring a lock. Use `stay=true` to remain a candidate after the request"
              + " ends. The body is the value to proclaim once elected; until then, a new"
              + " request replaces it.")
  @Performs(Action.ELECTION_PUT)
  @APIResponseSchema(CandidateStatus.class)
  @Statuses(202)
  public Uni<HttpResult> campaign(
      @BeanParam ElectionPath path, @BeanParam AcquireParams params, @Nullable Proclamation body) {
    Map<SyncKey, Claim> requested = Map.of(path.key(), body == null ? Claim.of(1) : body.claim());
    return params.acquire(claims, requested).map(result -> respond(params.session(), result));
  }

  @GET
  @Path("/{election}/candidates/{session}")
  @Operation(
      operationId = "getCandidate",
      summary = "Returns whether a session is the leader, or its position in the queue")
  @APIResponseSchema(CandidateStatus.class)
  @Statuses({202, 409})
  public Uni<HttpResult> getCandidate(
      @BeanParam ElectionPath path, @RestPath String session, @BeanParam ReadParams read) {
    return claims
        .get(call(), List.of(path.key()), SessionSecrets.id(session), read.options())
        .map(result -> respond(session, result));
  }

  @DELETE
  @Path("/{election}/candidates/{session}")
  @Operation(
      operationId = "resign",
      summary = "Resigns leadership or withdraws a candidate. Operators can force this")
  @Performs(
      value = Action.ELECTION_DELETE,
      unless = @Variant(query = "force", action = Action.ELECTION_FORCE_RELEASE))
  @Statuses(412)
  public Uni<Versioned<ClaimsReleased>> resign(
      @BeanParam ElectionPath path,
      @BeanParam ReleaseParams params,
      @BeanParam Attribution attribution) {
    return params.release(claims, List.of(path.key()), attribution);
  }

  @PUT
  @Path("/{election}/candidates/{session}/proclamation")
  @Operation(operationId = "proclaim", summary = "Updates the leader's proclamation")
  @Performs(Action.ELECTION_PUT)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH})
  @Statuses(412)
  public Uni<Versioned<Proclaimed>> proclaim(
      @BeanParam ElectionPath path,
      @RestPath String session,
      @Parameter(description = CoordinationHttp.TOKEN_DESCRIPTION) @RestQuery @Nullable Long token,
      Proclamation body) {
    return claims.proclaim(call(), path.key(), participant(session), token, body.claim());
  }

  private static HttpResult respond(String session, Versioned<ClaimStatus> result) {
    ClaimStatus claim = result.get();
    var status =
        new CandidateStatus(
            session, claim.isHeld(), token(claim), queuePosition(claim), claim.revision());
    return okOrAccepted(claim.isHeld(), Versioned.at(result.revision(), status));
  }
}
