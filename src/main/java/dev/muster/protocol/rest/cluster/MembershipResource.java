package dev.muster.protocol.rest.cluster;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Performs;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.MembershipService;
import dev.muster.service.cluster.MembershipService.ChangedMember;
import dev.muster.store.replicated.ClusterMembership.Role;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/cluster")
@Tag(name = "Cluster")
public class MembershipResource {
  private final MembershipService membership;

  MembershipResource(MembershipService membership) {
    this.membership = membership;
  }

  public record ClusterMemberBody(
      @Schema(description = "The member's cluster port, as `host:port`") String address,
      @Schema(description = "Adds a replica, which never votes, instead of a learner")
          @Nullable Boolean replica) {}

  @PUT
  @Path("/members/{name}")
  @Operation(operationId = "addClusterMember", summary = "Add a learner or a replica")
  @Performs(Action.CLUSTER_ADD)
  public Uni<Versioned<ChangedMember>> add(@RestPath String name, ClusterMemberBody body) {
    Role role = Objects.requireNonNullElse(body.replica(), false) ? Role.REPLICA : Role.LEARNER;
    return membership.add(call(), name, body.address(), role);
  }

  @POST
  @Path("/members/{name}/promote")
  @Operation(
      operationId = "promoteClusterMember",
      summary = "Make a learner that has caught up a voter")
  @Performs(Action.CLUSTER_PROMOTE)
  public Uni<Versioned<ChangedMember>> promote(
      @RestPath String name,
      @Parameter(description = "A voter to remove once the learner has become one") @RestQuery
          @Nullable String replace) {
    return membership.promote(call(), name, replace);
  }

  @DELETE
  @Path("/members/{name}")
  @Operation(operationId = "removeClusterMember", summary = "Remove a member, which then exits")
  @Performs(Action.CLUSTER_REMOVE)
  public Uni<Versioned<ChangedMember>> remove(@RestPath String name) {
    return membership.remove(call(), name);
  }

  @POST
  @Path("/leader")
  @Operation(operationId = "transferLeadership", summary = "Transfer leadership")
  @Performs(Action.CLUSTER_TRANSFER)
  public Uni<Versioned<ChangedMember>> transferLeadership(
      @Parameter(description = "The new leader. The default is any other up-to-date voter")
          @RestQuery
          @Nullable String to) {
    return membership.transferLeadership(call(), to);
  }
}
