package dev.muster.protocol.rest.config.history;

import dev.muster.config.Outcome;
import dev.muster.config.ParseExecutor;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.schema.Violation;
import dev.muster.core.Bytes;
import dev.muster.core.Limits;
import dev.muster.core.State;
import dev.muster.format.Property;
import dev.muster.format.diff.SemanticDiff.KeyChange;
import dev.muster.format.diff.TextDiff;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.protocol.rest.config.Contents;
import dev.muster.protocol.rest.config.history.HistoryResource.ReleaseLine;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** What differs between two releases of an item, or between it and what is to become of it. */
@Path("/api/v1/namespaces/{namespace}/diff/{item:.+}")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class DiffResource {
  /** Lines of context around each change in the unified form. */
  public static final int CONTEXT_LINES_MAX = 1_000;

  private static final int CONTEXT_LINES_DEFAULT = 3;
  private static final String FROM = "from";
  private static final String TO = "to";
  public static final String CONTEXT = "context";
  public static final String ROWS = "rows";
  private static final Set<String> GET_PARAMETERS =
      Set.of(Query.CONSISTENCY, FROM, TO, CONTEXT, ROWS);
  private static final Set<String> POST_PARAMETERS = Set.of(Query.CONSISTENCY, FROM, CONTEXT, ROWS);

  private final Reads reads;
  private final Configs configs;
  private final Contents contents;

  DiffResource(Reads reads, Configs configs, Contents contents) {
    this.contents = contents;
    this.reads = reads;
    this.configs = configs;
  }

  /** One line of both sides; a side that lacks it has no number and no text. */
  public record Row(
      String kind,
      @Nullable Integer oldLine,
      @Nullable String oldText,
      @Nullable Integer newLine,
      @Nullable String newText) {
    static Row of(TextDiff.Row row) {
      return new Row(
          lower(row.kind()),
          row.oldLine() == 0 ? null : row.oldLine(),
          row.oldText(),
          row.newLine() == 0 ? null : row.newLine(),
          row.newText());
    }
  }

  /** A property of one side. */
  public record Valued(String value, String kind, int line) {
    static @Nullable Valued of(@Nullable Property property) {
      return property == null
          ? null
          : new Valued(property.value(), lower(property.kind()), property.line());
    }
  }

  /** A key that is not the same on both sides. */
  public record Key(String key, String change, @Nullable Valued before, @Nullable Valued after) {
    static Key of(KeyChange change) {
      return new Key(
          change.key(),
          lower(change.kind()),
          Valued.of(change.before()),
          Valued.of(change.after()));
    }
  }

  /**
   * Why a content would not be published as it is.
   *
   * @param schema the target of the schema that it violates; absent if it is not of its format
   */
  public record Fault(
      @Nullable Integer line,
      @Nullable Integer column,
      String message,
      @Nullable String schema,
      @Nullable String pointer) {
    /** All there is, of what a refusal tells. */
    public static List<Fault> allOf(Outcome.@Nullable Refused refused) {
      return refused != null && refused.facts().get("problems") instanceof List<?> problems
          ? problems.stream().map(Fault::of).toList()
          : List.of();
    }

    private static Fault of(@Nullable Object problem) {
      if (problem instanceof Violation violation) {
        return new Fault(
            known(violation.line()),
            null,
            violation.message(),
            violation.schema(),
            violation.pointer());
      }
      if (problem instanceof dev.muster.format.Problem syntax) {
        return new Fault(
            known(syntax.line()), known(syntax.column()), syntax.message(), null, null);
      }
      throw new IllegalStateException("Unexpected problem type: " + problem);
    }

    private static @Nullable Integer known(int place) {
      return place == 0 ? null : place;
    }
  }

  /**
   * What differs.
   *
   * @param problems why the content would be refused; empty if it would not; absent where both
   *     sides are releases
   */
  public record Diff(
      String namespace,
      String name,
      @Nullable ReleaseLine from,
      @Nullable ReleaseLine to,
      boolean same,
      @Nullable String unified,
      @Nullable List<Row> rows,
      @Nullable List<Key> keys,
      @Nullable List<Fault> problems) {}

  /**
   * One side.
   *
   * @param name in the unified form
   * @param release absent for what is not published, and for nothing
   * @param content absent for nothing
   */
  private record Side(
      String name, @Nullable Release release, dev.muster.config.item.@Nullable Content content) {
    static Side of(Named item, Release release) {
      return new Side(
          item.item() + " (release " + release.number() + ")",
          release,
          release.action() == Releases.Action.DELETED ? null : release.held());
    }

    static Side nothing() {
      return new Side("/dev/null", null, null);
    }

    Side told(UnaryOperator<dev.muster.config.item.Content> told) {
      return content == null ? this : new Side(name, release, told.apply(content));
    }

    /** Whether it is to be opened first, or parsed for long. */
    boolean isLong() {
      return content != null
          && (content.isSealed() || ParseExecutor.isLarge(content.data().length()));
    }
  }

  @GET
  @Operation(
      operationId = "diffReleases",
      summary = "Compare two releases of an item",
      description =
          "`unified` is a unified diff, or null if either side is binary. `keys` lists changed"
              + " properties per document, or is null if either side is not structured.")
  @Parameter(
      name = FROM,
      in = ParameterIn.QUERY,
      description = "A release number, or 0 for empty content. Default: the release before `to`",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "0"))
  @Parameter(
      name = TO,
      in = ParameterIn.QUERY,
      description = "A release number, or 0 for empty content. Default: the latest release",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "0"))
  @APIResponse(
      responseCode = "200",
      description = "The differences",
      content = @Content(schema = @Schema(implementation = Diff.class)))
  public Uni<HttpResult> diff(@Context RoutingContext context) {
    Named item = Named.of(context);
    Query query = Query.of(context, GET_PARAMETERS);
    Wish wish = Wish.of(query);
    return reads
        .state(context, query)
        .flatMap(
            state -> {
              demand(state, item);
              Side to =
                  query.text(TO) == null
                      ? newest(state, item, Long.MAX_VALUE)
                      : release(state, item, number(query, TO));
              Side from =
                  query.text(FROM) == null
                      ? newest(state, item, to.release == null ? 0 : to.release.number())
                      : release(state, item, number(query, FROM));
              return answer(context, state, item, from, to, wish, () -> null);
            });
  }

  @POST
  @Operation(
      operationId = "diffConfig",
      summary = "Preview and validate new content",
      description =
          "Compares the body with a release without publishing it."
              + " `problems` lists syntax errors and schema violations.")
  @Parameter(
      name = FROM,
      in = ParameterIn.QUERY,
      description = "A release number, or 0 for empty content. Default: the latest release",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "0"))
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @APIResponse(
      responseCode = "200",
      description = "The differences",
      content = @Content(schema = @Schema(implementation = Diff.class)))
  public Uni<HttpResult> preview(@Context RoutingContext context) {
    Named item = Named.of(context);
    Query query = Query.of(context, POST_PARAMETERS);
    Wish wish = Wish.of(query);
    String type = MediaTypes.ofContent(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    return Bodies.bytes(context, Limits.NODE_DATA_BYTES_MAX)
        .flatMap(
            body ->
                reads
                    .state(context, query)
                    .flatMap(
                        state -> {
                          ConfigProblems.demand(state, item.namespace());
                          Side from =
                              query.text(FROM) == null
                                  ? newest(state, item, Long.MAX_VALUE)
                                  : release(state, item, number(query, FROM));
                          Side to =
                              new Side(
                                  item.item() + " (not published)",
                                  null,
                                  dev.muster.config.item.Content.of(
                                      type, item.item(), Bytes.wrap(body)));
                          return answer(
                              context, state, item, from, to, wish, () -> faults(state, item, to));
                        }));
  }

  /** How it shall be shown. */
  private record Wish(int contextLines, boolean rows) {
    static Wish of(Query query) {
      return new Wish(
          (int) query.number(CONTEXT, CONTEXT_LINES_DEFAULT, 0, CONTEXT_LINES_MAX),
          query.flag(ROWS));
    }
  }

  private static long number(Query query, String parameter) {
    return query.number(parameter, 0, 0, Integer.MAX_VALUE);
  }

  /** Demands that there is or was such an item. */
  private static void demand(State state, Named item) {
    ConfigProblems.demand(state, item.namespace());
    if (state.tree().find(Releases.of(item.namespace(), item.item())) == null
        && Configs.find(state, item.namespace(), item.item()) == null) {
      throw HistoryResource.neverWas(item).at(state);
    }
  }

  private static Side release(State state, Named item, long number) {
    if (number == 0) {
      return Side.nothing();
    }
    Release release = Releases.find(state, item.namespace(), item.item(), number);
    if (release == null) {
      throw new ServiceException(
              ErrorCode.UNKNOWN_RELEASE,
              "Release "
                  + number
                  + " of '"
                  + item.item()
                  + "' does not exist or is no longer retained.")
          .at(state);
    }
    return Side.of(item, release);
  }

  /** The newest below a number; nothing if there is none. */
  private static Side newest(State state, Named item, long below) {
    List<Release> found = Releases.page(state, item.namespace(), item.item(), below, 1).releases();
    return found.isEmpty() ? Side.nothing() : Side.of(item, found.get(0));
  }

  private @Nullable List<Fault> faults(State state, Named item, Side side) {
    return side.content == null
        ? null
        : Fault.allOf(
            configs.fault(state, item.namespace(), item.item(), side.content, ItemMetadata.NONE));
  }

  private Uni<HttpResult> answer(
      RoutingContext context,
      State state,
      Named item,
      Side from,
      Side to,
      Wish wish,
      Supplier<@Nullable List<Fault>> faults) {
    // A schema may ask for much, however short the content.
    boolean large = to.release == null || from.isLong() || to.isLong();
    UnaryOperator<dev.muster.config.item.Content> told =
        kept -> contents.of(context, state, item, kept);
    return Workers.run(
        large,
        () ->
            HttpResult.of(200, state)
                .withJson(diff(item, from.told(told), to.told(told), wish, faults)));
  }

  private static Diff diff(
      Named item, Side from, Side to, Wish wish, Supplier<@Nullable List<Fault>> faults) {
    ContentDiff diff = ContentDiff.between(item.item(), from.content, to.content);
    TextDiff lines = diff.lines();
    List<KeyChange> keys = diff.keys();
    return new Diff(
        item.namespace(),
        item.item(),
        from.release == null ? null : ReleaseLine.of(from.release),
        to.release == null ? null : ReleaseLine.of(to.release),
        diff.same(),
        lines == null ? null : lines.unified(from.name, to.name, wish.contextLines),
        lines == null || !wish.rows ? null : lines.rows().stream().map(Row::of).toList(),
        keys == null ? null : keys.stream().map(Key::of).toList(),
        faults.get());
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
