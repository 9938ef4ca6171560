package dev.muster.protocol.rest.openapi;

import dev.muster.error.ErrorCode;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.ApiHeader;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.media.MediaType;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.media.Schema.SchemaType;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.eclipse.microprofile.openapi.models.security.SecurityScheme;

/** The headers, error responses and security scheme that operations refer to. */
final class SharedComponents {
  static final String BEARER = "bearer";

  private static final SortedMap<Integer, String> ERRORS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry(400, "Malformed request: path, parameter, header, body or limit"),
              Map.entry(401, "The token is missing or invalid"),
              Map.entry(403, "Permission denied, wrong session secret, or a protected path"),
              Map.entry(404, "The resource does not exist"),
              Map.entry(408, "The request body did not arrive in time"),
              Map.entry(409, "The request conflicts with the current state"),
              Map.entry(410, "The changes after the requested revision were compacted"),
              Map.entry(412, "A precondition failed, for example the expected revision"),
              Map.entry(413, "The request body exceeds the size limit"),
              Map.entry(415, "The Content-Type or Content-Encoding is not supported"),
              Map.entry(422, "The content is invalid; `problems` lists the errors"),
              Map.entry(429, "A rate limit or a quota was reached"),
              Map.entry(500, "An unexpected error"),
              Map.entry(
                  503, "Temporarily unavailable. A write's `outcome` is `not-done` or `unknown`"),
              Map.entry(507, "The storage quota is used up")));

  private SharedComponents() {}

  static void addTo(Components components) {
    components.addSecurityScheme(
        BEARER,
        OASFactory.createSecurityScheme()
            .type(SecurityScheme.Type.HTTP)
            .scheme("bearer")
            .description("An API token. A node without authentication needs none"));
    components.addSchema("Problem", problem());
    ERRORS.forEach(
        (status, description) -> components.addResponse("Status" + status, error(description)));
    components.addResponse(
        "Status304",
        withRevisionHeaders(
            OASFactory.createAPIResponse()
                .description("Not modified, or the long poll timed out")));
    components.addHeader(
        "Muster-Revision",
        OASFactory.createHeader()
            .description("The store revision that the response reflects")
            .schema(integer()));
    components.addHeader(
        "ETag",
        OASFactory.createHeader()
            .description("The revision that last modified the resource, in quotes")
            .schema(string()));
    for (ApiHeader header : ApiHeader.values()) {
      Schema schema =
          switch (header) {
            case MIN_REVISION, LAST_EVENT_ID -> integer();
            case IF_ABSENT -> string().enumeration(List.of("*"));
            default -> string();
          };
      components.addParameter(
          header.name(),
          OASFactory.createParameter()
              .name(header.headerName())
              .in(Parameter.In.HEADER)
              .required(header == ApiHeader.SESSION_SECRET)
              .description(header.description())
              .schema(schema));
    }
  }

  static APIResponse response(int status) {
    return OASFactory.createAPIResponse().ref("Status" + status);
  }

  static APIResponse withRevisionHeaders(APIResponse response) {
    return response
        .addHeader("Muster-Revision", OASFactory.createHeader().ref("Muster-Revision"))
        .addHeader("ETag", OASFactory.createHeader().ref("ETag"));
  }

  private static APIResponse error(String description) {
    MediaType problem = media(OASFactory.createSchema().ref("Problem"));
    return OASFactory.createAPIResponse()
        .description(description)
        .content(OASFactory.createContent().addMediaType(HttpResult.PROBLEM_JSON, problem));
  }

  private static Schema problem() {
    List<Object> codes = Arrays.stream(ErrorCode.values()).<Object>map(ErrorCode::text).toList();
    return OASFactory.createSchema()
        .addType(SchemaType.OBJECT)
        .description("RFC 9457; `code` is stable, see docs/reference/errors.md")
        .addProperty("type", string())
        .addProperty("title", string())
        .addProperty("status", integer())
        .addProperty("code", string().enumeration(codes))
        .addProperty("detail", string())
        .required(List.of("title", "status", "code", "detail"));
  }

  static MediaType media(Schema schema) {
    return OASFactory.createMediaType().schema(schema);
  }

  static Schema string() {
    return OASFactory.createSchema().addType(SchemaType.STRING);
  }

  private static Schema integer() {
    return OASFactory.createSchema().addType(SchemaType.INTEGER).format("int64");
  }
}
