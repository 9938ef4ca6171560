package dev.muster.protocol.rest.config.delivery;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.Subscriptions;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Who was given which revision of an item, and what came of it. */
@Path("/api/v1/namespaces/{namespace}/reports/{item:.+}")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class ReportsResource {
  private static final String REVISION = "revision";
  private static final String FAILED = "failed";
  private static final String BEHIND = "behind";

  private static final Set<String> GET_PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR, REVISION, FAILED, BEHIND);
  private static final Set<String> PUT_PARAMETERS = Set.of(REVISION, FAILED);

  private final DeliveryRecorder notes;
  private final LongPolls polls;

  ReportsResource(DeliveryRecorder notes, LongPolls polls) {
    this.notes = notes;
    this.polls = polls;
  }

  /** What was kept. */
  public record ReportKept(String name, String client, long revision) {}

  @PUT
  @Operation(
      operationId = "putReport",
      summary = "Reports whether a client applied an item",
      description =
          "The `"
              + Subscriptions.CLIENT
              + "` header identifies the client. A later report for the same revision replaces"
              + " this one. Reports expire after a day.")
  @Parameter(
      name = REVISION,
      in = ParameterIn.QUERY,
      required = true,
      description = "The revision of the content: its `ETag` without the quotes",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
  @Parameter(
      name = FAILED,
      in = ParameterIn.QUERY,
      description = "The reason the content could not be applied. Omit it to report success",
      schema = @Schema(type = SchemaType.STRING))
  @APIResponse(
      responseCode = "200",
      description = "The report was recorded",
      content = @Content(schema = @Schema(implementation = ReportKept.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query query = Query.of(context, PUT_PARAMETERS);
    Named name = Named.of(context);
    Configs.path(name.namespace(), name.item()); // what is no path is refused
    if (query.text(REVISION) == null) {
      throw ServiceException.invalidParameter(
          REVISION, "is required. Send the content's ETag without the quotes");
    }
    long revision = query.number(REVISION, 0, 1, Long.MAX_VALUE);
    String client = Subscriptions.client(context);
    if (client == null) {
      throw new ServiceException(
              ErrorCode.INVALID_HEADER,
              "The " + Subscriptions.CLIENT + " header is required to identify the client.")
          .with("header", Subscriptions.CLIENT);
    }
    return Uni.createFrom()
        .completionStage(
            () -> notes.said(name.namespace(), name.item(), client, revision, query.text(FAILED)))
        .map(outcome -> ConfigProblems.written(outcome))
        .map(
            written ->
                HttpResult.of(200)
                    .withRevision(written.revision())
                    .withJson(new ReportKept(name.item(), client, revision)));
  }

  /**
   * What is known of one revision at a client.
   *
   * @param result {@code received}, {@code applied} or {@code failed}
   * @param failure why it could not apply the revision; absent if it could, or has not said
   * @param reported when the client was heard of with it last
   */
  public record Delivered(long revision, String result, @Nullable String failure, String reported) {
    static Delivered of(DeliveryRecord word) {
      return new Delivered(
          word.revision(),
          word.result().text(),
          word.failure().isEmpty() ? null : word.failure(),
          Instant.ofEpochMilli(word.millis()).toString());
    }

    private boolean isFailure() {
      return result.equals(Result.FAILED.text());
    }
  }

  /**
   * A client, with what it was given last.
   *
   * @param behind whether that is neither what the item holds nor the new content of its rollout
   * @param earlier what it was given before, newest first
   */
  public record ReportLine(
      String client,
      long revision,
      String result,
      @Nullable String failure,
      String reported,
      boolean behind,
      List<Delivered> earlier) {

    private Delivered last() {
      return new Delivered(revision, result, failure, reported);
    }

    private Stream<Delivered> all() {
      return Stream.concat(Stream.of(last()), earlier.stream());
    }
  }

  /**
   * How many clients were given a revision, and how many of them have said what.
   *
   * @param received all of them
   */
  public record RevisionReported(long revision, int received, int applied, int failed) {
    static RevisionReported of(DeliveryRecord word) {
      return new RevisionReported(
          word.revision(),
          1,
          word.result() == Result.APPLIED ? 1 : 0,
          word.result() == Result.FAILED ? 1 : 0);
    }

    RevisionReported and(RevisionReported other) {
      return new RevisionReported(
          revision, received + other.received, applied + other.applied, failed + other.failed);
    }
  }

  /**
   * Who was given an item.
   *
   * @param current the revision of the item; 0 if there is none
   * @param ofRollout that of the new content of its rollout, halted or not; absent if there is none
   * @param revisions newest first
   * @param clients how many there are in all
   * @param failed how many of them could not apply what they were given last
   * @param behind how many of them were given neither last
   */
  public record ReportPage(
      String name,
      long current,
      @Nullable Long ofRollout,
      List<RevisionReported> revisions,
      int clients,
      int failed,
      int behind,
      List<ReportLine> reports,
      @Nullable String next,
      long revision) {}

  @GET
  @Operation(
      operationId = "listReports",
      summary = "Lists the delivery status of an item per client (supports long polling)",
      description =
          "Lists clients that identified themselves with `"
              + Subscriptions.CLIENT
              + "` in the last day, sorted by name, including disconnected ones. For the clients"
              + " currently watching the item, list its listeners.")
  @Parameter(
      name = REVISION,
      in = ParameterIn.QUERY,
      description = "Includes only clients that received this revision",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64"))
  @Parameter(
      name = FAILED,
      in = ParameterIn.QUERY,
      description =
          "Includes only clients that failed to apply their latest revision, or the given"
              + " `revision`",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = BEHIND,
      in = ParameterIn.QUERY,
      description = "Includes only clients whose latest revision is out of date",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of delivery reports",
      content = @Content(schema = @Schema(implementation = ReportPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, GET_PARAMETERS);
    Named name = Named.of(context);
    dev.muster.core.Path item = Configs.path(name.namespace(), name.item());
    Wish wish =
        new Wish(
            query.number(REVISION, 0, 1, Long.MAX_VALUE),
            query.flag(FAILED),
            query.flag(BEHIND),
            PageParams.cursor(context, query, ""),
            query.limit());
    dev.muster.core.Path path = Deliveries.of(name.namespace(), name.item());
    Look.At where = new Look.At(Scope.SUBTREE, path);
    return polls.answer(context, query, where, new ReportsLook(name, item, where, wish));
  }

  private record Wish(long revision, boolean failed, boolean behind, Cursor cursor, int limit) {
    boolean isFor(ReportLine line) {
      return (revision == 0 ? Stream.of(line.last()) : line.all())
              .filter(each -> revision == 0 || each.revision == revision)
              .anyMatch(each -> !failed || each.isFailure())
          && (!behind || line.behind)
          && line.client.compareTo(cursor.after()) > 0;
    }
  }

  /** The deliveries of an item, and the item: who is behind depends on what it holds. */
  private record ReportsLook(Named name, dev.muster.core.Path item, Look.At where, Wish wish)
      implements Look {
    @Override
    public Seen at(State state) {
      ConfigProblems.demand(state, name.namespace());
      Node pages = state.tree().find(where.path());
      Node rollouts = state.tree().find(Rollouts.of(name.namespace()));
      long current = Configs.revision(state, item);
      long revision =
          Math.max(
              current == 0 ? state.tree().subtreeRevision(item) : current, // when it was deleted
              Math.max(
                  pages == null ? 0 : pages.stat().subtreeRevision(),
                  rollouts == null ? 0 : rollouts.stat().subtreeRevision()));
      boolean isLong = Deliveries.isMuch(state, name.namespace(), name.item());
      return new Seen(revision, isLong, () -> HttpResult.of(200).withJson(page(state, revision)));
    }

    @Override
    public List<At> beside() {
      return List.of(
          new At(Scope.NODE, item),
          new At(Scope.SUBTREE, Rollouts.of(name.namespace(), name.item())));
    }

    private ReportPage page(State state, long revision) {
      long current = Configs.revision(state, item);
      long ofRollout = Rollouts.revision(state, item);
      List<Recipient> all = Deliveries.recipients(state, name.namespace(), name.item());
      List<ReportLine> lines =
          all.stream().map(recipient -> line(recipient, current, ofRollout)).toList();
      List<ReportLine> found = lines.stream().filter(wish::isFor).limit(wish.limit + 1L).toList();
      Rollout rollout = Rollouts.find(state, name.namespace(), name.item());
      return new ReportPage(
          name.item(),
          current,
          rollout == null ? null : rollout.revision(),
          counted(all),
          lines.size(),
          (int) lines.stream().filter(line -> line.last().isFailure()).count(),
          (int) lines.stream().filter(ReportLine::behind).count(),
          found.stream().limit(wish.limit).toList(),
          wish.cursor.next(found, wish.limit, ReportLine::client),
          revision);
    }

    private static ReportLine line(Recipient recipient, long current, long ofRollout) {
      Delivered last = Delivered.of(recipient.last());
      return new ReportLine(
          recipient.client(),
          last.revision,
          last.result,
          last.failure,
          last.reported,
          last.revision != current && last.revision != ofRollout,
          recipient.words().stream().skip(1).map(Delivered::of).toList());
    }
  }

  private static List<RevisionReported> counted(List<Recipient> all) {
    TreeMap<Long, RevisionReported> counts = new TreeMap<>(Comparator.reverseOrder());
    for (Recipient recipient : all) {
      for (DeliveryRecord word : recipient.words()) {
        counts.merge(word.revision(), RevisionReported.of(word), RevisionReported::and);
      }
    }
    return List.copyOf(counts.values());
  }
}
