package dev.muster.door.rest;

import dev.muster.config.Namespaces;
import io.quarkus.smallrye.openapi.OpenApiFilter;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.headers.Header;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.eclipse.microprofile.openapi.models.responses.APIResponses;
import org.jspecify.annotations.Nullable;

/**
 * What all operations have in common in the OpenAPI document: problem answers, headers, the
 * parameters of reads. Resources name these parts by {@code ref}.
 */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD)
public class ApiDocument implements OASFilter {
  private static final String API = "/api/v1/";

  private static final Pattern IN_PATH = Pattern.compile("\\{([A-Za-z]+)[^}]*}");

  /** What resources answer and bodies are read as, seen from within: not what is on the wire. */
  private static final List<String> INTERNALS =
      List.of(
          "Answer",
          "Buffer",
          "ByteBuf",
          "Bytes",
          "ConsumerRoutingContext",
          "JsonNode",
          "JsonNodeType",
          "JsonText");

  /** The problem answers that resources may name, by status. */
  private static final Map<String, String> PROBLEMS =
      new TreeMap<>( // in one order, so that the document is the same each time
          Map.ofEntries(
              Map.entry(
                  "Unauthorized",
                  "Authentication is required, and the token is missing or invalid"),
              Map.entry("BadRequest", "Malformed request: path, parameter, header, body or limit"),
              Map.entry(
                  "Forbidden",
                  "Permission denied, wrong session secret, or a write to a protected path"),
              Map.entry("NotFound", "The resource does not exist"),
              Map.entry("Conflict", "The request conflicts with the current state of the resource"),
              Map.entry("Gone", "The change history for the requested revision was compacted"),
              Map.entry(
                  "PreconditionFailed", "A precondition failed, for example the expected revision"),
              Map.entry("TooSlow", "The request body did not arrive in time"),
              Map.entry("TooLarge", "The request body exceeds the size limit"),
              Map.entry(
                  "UnsupportedMediaType", "The Content-Type of the request body is not supported"),
              Map.entry("Unprocessable", "The content is invalid; `problems` lists the errors"),
              Map.entry(
                  "TooMany",
                  "A rate limit, or a limit on waiting requests or objects, was reached"),
              Map.entry("InternalError", "An unexpected error"),
              Map.entry("DataBudget", "The cluster's storage quota is used up"),
              Map.entry(
                  "Unavailable",
                  "The cluster has no quorum, or the node did not reach a revision in time. For"
                      + " writes, `outcome` is `not-done` (not applied) or `unknown` (possibly"
                      + " applied)")));

  @Override
  public void filterOpenAPI(OpenAPI document) {
    Components components =
        document.getComponents() == null ? OASFactory.createComponents() : document.getComponents();
    document.setComponents(components);
    describeParts(components);
    if (document.getPaths() == null) {
      return;
    }
    ApiModel.describe(components);
    ApiSyncModel.describe(components);
    ApiBodies.describe(components);
    ApiAnswers.describe(components);
    INTERNALS.forEach(components::removeSchema);
    for (Map.Entry<String, PathItem> path : document.getPaths().getPathItems().entrySet()) {
      if (path.getKey().startsWith(API) && !path.getKey().equals(API + "ping")) {
        PathItem item = path.getValue();
        item.getOperations()
            .values()
            .forEach(operation -> complete(path.getKey(), operation, components));
        Operation get = item.getGET();
        if (get != null && ApiTraits.of(get.getOperationId()).contains(ApiTraits.Trait.HEAD)) {
          item.setHEAD(head(get));
        }
      }
    }
  }

  private static void complete(String path, Operation operation, Components components) {
    Map<String, Parameter> parameters = new LinkedHashMap<>();
    Matcher inPath = IN_PATH.matcher(path);
    while (inPath.find()) {
      String name = inPath.group(1);
      parameters.put(name, known(name, components, pathParameter(name, null)));
    }
    List<Parameter> declared = operation.getParameters();
    for (Parameter parameter : declared == null ? List.<Parameter>of() : declared) {
      parameters.put(parameter.getName(), known(parameter.getName(), components, parameter));
    }
    Map<String, String> problems = new LinkedHashMap<>();
    problems.put("400", "BadRequest");
    problems.put("401", "Unauthorized");
    problems.put("403", "Forbidden");
    problems.put("429", "TooMany");
    problems.put("500", "InternalError");
    problems.put("503", "Unavailable");
    if (path.contains("{")) {
      problems.put("404", "NotFound");
    }
    for (ApiTraits.Trait trait : ApiTraits.of(operation.getOperationId())) {
      problems.putAll(trait.answers());
      trait
          .parameters()
          .forEach(name -> parameters.put(name, OASFactory.createParameter().ref(name)));
    }
    operation.setParameters(List.copyOf(parameters.values()));
    ApiAnswers.describe(operation);
    problems.forEach(
        (status, name) -> {
          if (!operation.getResponses().hasAPIResponse(status)) {
            operation
                .getResponses()
                .addAPIResponse(status, OASFactory.createAPIResponse().ref(name));
          }
        });
    operation
        .getResponses()
        .getAPIResponses()
        .forEach(
            (status, response) -> {
              if (response.getRef() == null && status.startsWith("2")) {
                response.addHeader("Muster-Revision", header("Muster-Revision"));
                response.addHeader("ETag", header("ETag"));
              }
            });
  }

  /** As the GET, but for streams and contents. */
  private static Operation head(Operation get) {
    APIResponse found =
        OASFactory.createAPIResponse()
            .description("The resource exists. The headers are the same as for GET")
            .addHeader("Muster-Revision", header("Muster-Revision"))
            .addHeader("ETag", header("ETag"));
    APIResponses answers = OASFactory.createAPIResponses();
    get.getResponses().getAPIResponses().forEach(answers::addAPIResponse);
    answers.removeAPIResponse("410");
    answers.addAPIResponse("200", found);
    return OASFactory.createOperation()
        .operationId(get.getOperationId() + "Head")
        .summary("Returns the headers of the GET response without the body")
        .tags(get.getTags())
        .parameters(
            get.getParameters().stream()
                .filter(
                    parameter ->
                        parameter.getRef() == null
                            || !parameter.getRef().matches(".*/(from|lastEventId)"))
                .toList())
        .responses(answers);
  }

  /** A parameter that is described once for all, if this is one that does not tell of itself. */
  private static Parameter known(String name, Components components, Parameter otherwise) {
    Map<String, Parameter> all = components.getParameters();
    Parameter shared = all == null ? null : all.get(name);
    return otherwise.getDescription() == null
            && shared != null
            && shared.getIn() == otherwise.getIn()
        ? OASFactory.createParameter().ref(name)
        : otherwise;
  }

  private static Header header(String name) {
    return OASFactory.createHeader().ref(name);
  }

  private static void describeParts(Components components) {
    components.addSchema("Problem", problemSchema());
    PROBLEMS.forEach(
        (name, description) -> components.addResponse(name, problemResponse(description)));
    components.addResponse(
        "NotModified",
        OASFactory.createAPIResponse()
            .description("Not modified. For a long poll, nothing changed before the timeout")
            .addHeader("ETag", header("ETag"))
            .addHeader("Muster-Revision", header("Muster-Revision")));
    components.addHeader(
        "Muster-Revision",
        OASFactory.createHeader()
            .description("The store revision that the response reflects")
            .schema(integer(null)));
    components.addHeader(
        "ETag",
        OASFactory.createHeader()
            .description(
                "The revision that last modified the resource, in quotes. Use it in If-Match or"
                    + " If-None-Match")
            .schema(OASFactory.createSchema().addType(Schema.SchemaType.STRING)));
    components.addParameter(
        "namespace", pathParameter("namespace", "The namespace name: " + Namespaces.NAME_RULE));
    components.addParameter(
        "item",
        pathParameter(
            "item", "A hierarchical name. Slashes separate segments and must not be encoded"));
    query(components, "limit", "The maximum number of results", integer(RestLimits.PAGE_ITEMS_MAX));
    query(components, "cursor", "The `next` value of the previous page", string());
    query(components, "from", "Starts the stream after this revision", integer(null));
    query(
        components,
        "consistency",
        "`local` (default) reads this node's state; `linearizable` includes every write already"
            + " acknowledged by any node",
        string().enumeration(List.of("local", "linearizable")));
    ApiParameters.describe(components);
    describeWriteHeaders(components);
    headerParameter(
        components,
        "minRevision",
        Headers.MIN_REVISION,
        "Delays the response until this node has applied the given revision",
        integer(null));
    headerParameter(
        components,
        "clientName",
        Subscriptions.CLIENT,
        "A unique client name. It appears in subscriber lists, and draining an instance waits"
            + " for named clients",
        string());
    headerParameter(
        components,
        "ifNoneMatch",
        "If-None-Match",
        "The ETag of the client's cached copy",
        string());
    headerParameter(
        components,
        "prefer",
        "Prefer",
        "`wait=30` turns a GET with If-None-Match into a long poll of at most "
            + RestLimits.WAIT_SECONDS_MAX
            + " seconds",
        string());
  }

  private static void describeWriteHeaders(Components components) {
    headerParameter(
        components,
        "ifMatch",
        "If-Match",
        "`\"17\"` requires that revision 17 last modified the resource; `*` requires that the"
            + " resource exists",
        string());
    headerParameter(
        components,
        "ifAbsent",
        "If-None-Match",
        "`*` requires that the resource does not exist. Cannot be combined with If-Match",
        string().enumeration(List.of("*")));
    headerParameter(
        components,
        "lastEventId",
        Headers.LAST_EVENT_ID,
        "The id of the last event received, to resume a stream. Overrides `from`",
        integer(null));
    headerParameter(
        components,
        "fence",
        Fencing.HEADER,
        "Comma-separated fencing tokens, for example `orders=4711`. The write succeeds only"
            + " while each lock is held with its token",
        string());
    headerParameter(
        components,
        "sessionSecretIfForOneself",
        SessionSecrets.HEADER,
        "The session's secret; not needed with `force=true`",
        string());
    headerParameter(
        components,
        "sessionSecretIfBound",
        SessionSecrets.HEADER,
        "The secret of the owning session. Required if the request names a session",
        string());
    components.addParameter(
        "sessionSecret",
        OASFactory.createParameter()
            .name(SessionSecrets.HEADER)
            .in(Parameter.In.HEADER)
            .required(true)
            .description("The secret returned when the session was created")
            .schema(string()));
  }

  private static APIResponse problemResponse(String description) {
    return OASFactory.createAPIResponse()
        .description(description)
        .content(
            OASFactory.createContent()
                .addMediaType(
                    Answer.PROBLEM_JSON,
                    OASFactory.createMediaType().schema(OASFactory.createSchema().ref("Problem"))));
  }

  private static Schema problemSchema() {
    return OASFactory.createSchema()
        .addType(Schema.SchemaType.OBJECT)
        .description("RFC 9457; `code` is stable, see docs/errors.md")
        .addProperty("type", string())
        .addProperty("title", string())
        .addProperty("status", integer(null))
        .addProperty(
            "code",
            string().enumeration(Arrays.stream(Code.values()).<Object>map(Code::text).toList()))
        .addProperty("detail", string())
        .required(List.of("title", "status", "code", "detail"));
  }

  private static Parameter pathParameter(String name, @Nullable String description) {
    return OASFactory.createParameter()
        .name(name)
        .in(Parameter.In.PATH)
        .required(true)
        .description(description)
        .schema(string());
  }

  static void query(Components components, String name, String description, Schema schema) {
    components.addParameter(
        name,
        OASFactory.createParameter()
            .name(name)
            .in(Parameter.In.QUERY)
            .description(description)
            .schema(schema));
  }

  private static void headerParameter(
      Components components, String key, String name, String description, Schema schema) {
    components.addParameter(
        key,
        OASFactory.createParameter()
            .name(name)
            .in(Parameter.In.HEADER)
            .description(description)
            .schema(schema));
  }

  static Schema string() {
    return OASFactory.createSchema().addType(Schema.SchemaType.STRING);
  }

  static Schema integer(@Nullable Integer max) {
    Schema schema = OASFactory.createSchema().addType(Schema.SchemaType.INTEGER).format("int64");
    return max == null ? schema : schema.maximum(BigDecimal.valueOf(max));
  }
}
