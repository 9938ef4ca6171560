package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.config.history.Point;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.config.transfer.ChangeParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.history.HistoryService;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.function.UnaryOperator;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/rollback")
@Tag(name = "Configuration")
public class RollbackResource {
  private final HistoryService history;

  RollbackResource(HistoryService history) {
    this.history = history;
  }

  @POST
  @Operation(
      operationId = "rollBackChange",
      summary = "Go back to a point, or roll back one revision, or preview that",
      description =
          "Rolls the items back in one transaction, deletes those that did not exist, and aborts the rollouts of"
              + " their applications. It is complete or refused. Requires `read` and `publish` permission on each of these items."
              + " With the ETag of a dry run in `If-Match`, it fails if it would undo anything newer.")
  @Performs(
      value = Action.CONFIG_RESTORE,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> rollBackChange(
      @RestPath String namespace,
      @Parameter(
              description =
                  "Rolls back what this revision published. Fails if a later change of its items stands")
          @RestQuery
          @Min(1)
          @Nullable Long revision,
      @Parameter(
              description =
                  "Goes back to the state after this revision, or at a time such as `2027-01-31T14:00:00Z`")
          @RestQuery
          @Nullable String to,
      @Parameter(
              description = "Limits `to` to the items of this application, including shared ones")
          @RestQuery
          @Nullable String app,
      @Parameter(description = "With `app`, `false` leaves the shared files as they are") @RestQuery
          @Nullable Boolean shared,
      @Parameter(
              description =
                  "Publishes despite approvals and freezes. Requires `admin`, and undoes only the namespace's latest change, within a day, unless that is a secret's")
          @RestQuery
          boolean force,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    boolean withShared = !Boolean.FALSE.equals(shared);
    if (!withShared && app == null) {
      throw MusterException.invalidParameter("shared", "needs 'app' and 'to'");
    }
    if (force && !change.options().isDirect()) {
      throw MusterException.invalidParameter(
          "force", "cannot be combined with a review or a canary");
    }
    ChangeOptions asked = force ? change.options().forced() : change.options();
    ChangeOptions options =
        precondition() instanceof Precondition.Modified seen
            ? asked.withSeenRevision(seen.revision())
            : asked;
    UnaryOperator<Versioned<Transfer>> tag =
        result -> options.dryRun() ? result.withVersion(result.revision()) : result;
    if (to != null && revision == null) {
      return history
          .rollBack(attribution.call(), namespace, Point.parse("to", to), app, withShared, options)
          .map(tag);
    }
    if (revision == null) {
      throw MusterException.invalidParameter(
          "revision",
          "is required. Send the revision that published the change, or 'to' with a revision or time to go back to");
    }
    if (to != null || app != null) {
      throw MusterException.invalidParameter(
          to != null ? "to" : "app", "cannot be combined with 'revision'");
    }
    return history.rollBack(attribution.call(), namespace, revision, options).map(tag);
  }

  @POST
  @Path("/{item:.+}")
  @Operation(
      operationId = "rollBackWithPlan",
      summary = "Preview a rollback, publish it or submit it for review",
      description =
          "Works like an import of an earlier release, and so also requires `read` permission.")
  @Performs(
      value = Action.CONFIG_RESTORE,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> rollBack(
      @BeanParam ItemPath path,
      @Parameter(required = true, description = "The release number")
          @RestQuery
          @Min(HistoryService.RELEASE_MIN)
          @Nullable Long release,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    if (release == null) {
      throw MusterException.invalidParameter(
          "release", "is required. Send the release number to roll back to");
    }
    return history
        .rollBack(attribution.call(), path.key(), release, precondition(), change.options())
        .map(RollbackResource::withItemTag);
  }

  /** Gives a dry run the item's revision as its ETag, which is what {@code If-Match} compares. */
  private static Versioned<Transfer> withItemTag(Versioned<Transfer> result) {
    Long base = result.get().steps().get(0).base();
    return result.get().dryRun() ? result.withVersion(base == null ? 0 : base) : result;
  }
}
