package dev.muster.protocol.rest.config.review;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.PublicationParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.config.NumberedPageParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.review.ChangeProgress;
import dev.muster.service.config.review.ChangeProgressQueries;
import dev.muster.service.config.review.ChangeRequestQueries;
import dev.muster.service.config.review.ChangeRequestQueries.RequestDetail;
import dev.muster.service.config.review.ChangeRequestQueries.RequestPage;
import dev.muster.service.config.review.ChangeRequestService;
import dev.muster.service.config.review.ChangeRequestService.RequestRef;
import dev.muster.service.config.review.ChangeRequestService.RequestWritten;
import dev.muster.service.config.review.ChangeRequestService.Review;
import dev.muster.service.config.transfer.Transfer;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/change-requests")
@Tag(name = "Change requests")
public class ChangeRequestResource {
  private final ChangeRequestService requests;
  private final ChangeRequestQueries queries;
  private final ChangeProgressQueries progress;

  ChangeRequestResource(
      ChangeRequestService requests, ChangeRequestQueries queries, ChangeProgressQueries progress) {
    this.requests = requests;
    this.queries = queries;
    this.progress = progress;
  }

  public record RequestParams(
      @RestPath String namespace,
      @RestPath String number,
      @Parameter(description = "The expected version of the request") @RestQuery @Min(1)
          @Nullable Long version) {
    RequestRef ref() {
      return new RequestRef(namespace, parseNumber(number), version == null ? 0 : version);
    }
  }

  @GET
  @Operation(
      operationId = "listChangeRequests",
      summary = "List or long-poll change requests, newest first")
  public Uni<Versioned<RequestPage>> list(
      @RestPath String namespace,
      @Parameter(description = "Only open and scheduled requests") @RestQuery boolean open,
      @BeanParam NumberedPageParams page,
      @BeanParam PollParams poll) {
    return queries.list(call(), namespace, open, page.upperBound(), page.limit(), poll.options());
  }

  @POST
  @Operation(
      operationId = "createChangeRequest",
      summary = "Create a change request for one or more items",
      description =
          "Validates the contents as publishing would. Requires `publish` permission on each item."
              + " A `property` edit also requires `read`, and `reveal` if the item is secret. A dry run requires `read`.")
  @Produces(HttpResult.JSON)
  @APIResponse(
      responseCode = "200",
      description = "The plan of a dry run",
      content =
          @Content(mediaType = HttpResult.JSON, schema = @Schema(implementation = Transfer.class)))
  @APIResponse(
      responseCode = "201",
      description = "Created",
      content =
          @Content(
              mediaType = HttpResult.JSON,
              schema = @Schema(implementation = RequestWritten.class)))
  @Performs(
      value = Action.CHANGE_REQUEST_CREATE,
      unless = @Variant(query = "dryRun", action = Action.BROWSE))
  @Statuses(422)
  public Uni<HttpResult> create(
      @RestPath String namespace,
      @Parameter(description = "Returns the plan without creating the request") @RestQuery
          boolean dryRun,
      @Parameter(description = "Includes a diff of each text item in a dry run") @RestQuery
          boolean diff,
      @BeanParam PublicationParams publication,
      @MaxBytes(RequestLimits.REQUEST_BODY_BYTES_MAX) ChangeRequestBody body) {
    return dryRun
        ? requests
            .preview(publication.call(), namespace, body.toChanges(), diff, publication.options())
            .flatMap(HttpResult::json)
        : requests
            .create(publication.call(), namespace, body.toChanges(), publication.options())
            .flatMap(HttpResult::json);
  }

  @GET
  @Path("/{number}")
  @Operation(
      operationId = "getChangeRequest",
      summary = "Get a change request with its diffs, comments and status",
      description = "Requires `read` permission on each item. Never returns secret content.")
  public Uni<Versioned<RequestDetail>> get(
      @RestPath String namespace,
      @RestPath String number,
      @Parameter(description = "The `next` of the previous page of a large request") @RestQuery
          @Nullable String after,
      @BeanParam ReadParams read) {
    return queries.get(
        call(), namespace, parseNumber(number), after == null ? "" : after, read.options());
  }

  @GET
  @Path("/{number}/progress")
  @Operation(
      operationId = "getChangeProgress",
      summary = "Get or long-poll a change's state, and its canary in each application",
      description = "Requires `read` permission on each item.")
  public Uni<Versioned<ChangeProgress>> progress(
      @RestPath String namespace, @RestPath String number, @BeanParam PollParams poll) {
    return progress.get(call(), namespace, parseNumber(number), poll.options());
  }

  @PUT
  @Path("/{number}")
  @Operation(
      operationId = "replaceChangeRequest",
      summary = "Replace the changes of a change request and reset its approvals",
      description = "Requires `publish` permission on each old and new item.")
  @Performs(Action.CHANGE_REQUEST_PUT)
  @Statuses(422)
  public Uni<Versioned<RequestWritten>> replace(
      @BeanParam RequestParams request,
      @BeanParam PublicationParams publication,
      @MaxBytes(RequestLimits.REQUEST_BODY_BYTES_MAX) ChangeRequestBody body) {
    return requests.replace(
        publication.call(), request.ref(), body.toChanges(), publication.options());
  }

  @POST
  @Path("/{number}")
  @Operation(
      operationId = "advanceChangeRequest",
      summary = "Review, rebase, publish or schedule a change request",
      description =
          "`approve`, `unapprove` and `reject` require `approve` permission on each item; `rebase`"
              + " and `publish` require `publish`; `comment` requires either. `reject` and `comment`"
              + " need a `message`. `approve` and `reject` need a `version`.")
  @Performs(
      value = Action.CHANGE_REQUEST_PUBLISH,
      unless = {
        @Variant(query = "action=approve", action = Action.CHANGE_REQUEST_APPROVE),
        @Variant(query = "action=unapprove", action = Action.CHANGE_REQUEST_UNAPPROVE),
        @Variant(query = "action=reject", action = Action.CHANGE_REQUEST_REJECT),
        @Variant(query = "action=comment", action = Action.CHANGE_REQUEST_COMMENT),
        @Variant(query = "action=rebase", action = Action.CHANGE_REQUEST_REBASE),
        @Variant(query = "force", action = Action.CHANGE_REQUEST_FORCE_PUBLISH),
        @Variant(query = "at", action = Action.CHANGE_REQUEST_SCHEDULE)
      })
  @Statuses(422)
  public Uni<Versioned<RequestWritten>> advance(
      @BeanParam RequestParams request,
      @Parameter(required = true, description = "The action to perform")
          @RestQuery
          @Schema(enumeration = {"approve", "unapprove", "reject", "comment", "rebase", "publish"})
          @Nullable String action,
      @Parameter(description = "Schedules the publication, for example `2027-01-31T06:00:00Z`")
          @RestQuery
          @Schema(format = "date-time")
          @Nullable String at,
      @Parameter(description = "Publishes during a freeze. Requires `admin` on the namespace")
          @RestQuery
          boolean force,
      @BeanParam AllowParam allow,
      @BeanParam Attribution attribution) {
    Call call = attribution.call();
    WriteOptions options = allow.options();
    RequestRef ref = request.ref();
    if (action == null) {
      throw MusterException.invalidParameter(
          "action", "must be approve, unapprove, reject, comment, rebase or publish");
    }
    if (force && at != null) {
      throw MusterException.invalidParameter("force", "cannot be combined with 'at'");
    }
    return switch (action) {
      case "publish" ->
          at == null
              ? requests.publish(call, ref, force, options)
              : requests.schedule(call, ref, parseTime(at), options);
      case "rebase" -> requests.rebase(call, ref, options);
      default -> requests.review(call, ref, Review.valueOf(action.toUpperCase(Locale.ROOT)));
    };
  }

  @DELETE
  @Path("/{number}")
  @Operation(operationId = "withdrawChangeRequest", summary = "Withdraw a change request")
  @Performs(Action.CHANGE_REQUEST_DELETE)
  public Uni<Versioned<RequestWritten>> withdraw(
      @BeanParam RequestParams request, @BeanParam Attribution attribution) {
    return requests.withdraw(attribution.call(), request.ref());
  }

  private static long parseNumber(String text) {
    long number = Numbers.parseNonNegative(text);
    if (number < 1) {
      throw new MusterException(
          ErrorCode.INVALID_NAME, "A change request number must be a positive integer.");
    }
    return number;
  }

  private static Instant parseTime(String text) {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException malformed) {
      throw MusterException.invalidParameter(
          "at", "must be a timestamp with an offset, for example 2027-01-31T06:00:00Z");
    }
  }
}
