package dev.muster.protocol.rest.openapi;

import static dev.muster.protocol.rest.openapi.SharedComponents.media;
import static dev.muster.protocol.rest.openapi.SharedComponents.string;

import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Endpoint;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.eclipse.microprofile.openapi.models.responses.APIResponses;

/** Adds the headers, request body and statuses of an {@link Endpoint} to its OpenAPI operation. */
final class OperationDocs {
  private static final String COMMON_EVENTS =
      ". Also `bookmark` (`revision`): all changes up to this revision were sent; `reset`"
          + " (`oldest`): the change history was compacted, so read the resource again;"
          + " `problem`: an error body, after which the stream ends. Each event's id is its"
          + " revision; use it to resume.";

  /**
   * A client sends its name with all of its calls. These operations do not bind the header, but a
   * generated client must still be able to send it.
   */
  private static final Set<String> ALLOWING_CLIENT_NAME =
      Set.of(
          "putConfig",
          "renewLease",
          "streamLease",
          "drainInstance",
          "getDrain",
          "undrainInstance",
          "deregisterInstance");

  private OperationDocs() {}

  static void complete(Operation operation, Endpoint endpoint) {
    endpoint
        .headers()
        .forEach(header -> operation.addParameter(OASFactory.createParameter().ref(header.name())));
    if (ALLOWING_CLIENT_NAME.contains(operation.getOperationId())) {
      operation.addParameter(OASFactory.createParameter().ref(ApiHeader.CLIENT_NAME.name()));
    }
    describeBody(operation, endpoint);
    APIResponses responses = operation.getResponses();
    responses
        .getAPIResponses()
        .forEach((status, response) -> {
          if (status.startsWith("2")) {
            describeEvents(SharedComponents.withRevisionHeaders(response), endpoint);
          }
        });
    for (int status : statuses(operation, endpoint)) {
      responses.addAPIResponse(
          Integer.toString(status),
          status == 201 || status == 202
              ? success(status == 201 ? "Created" : "Accepted, but still waiting")
                  .content(responses.getAPIResponse("200").getContent())
              : SharedComponents.response(status));
    }
  }

  static Operation head(Operation get) {
    APIResponses responses = OASFactory.createAPIResponses();
    get.getResponses().getAPIResponses().forEach(responses::addAPIResponse);
    responses.removeAPIResponse("410");
    return OASFactory.createOperation()
        .operationId(get.getOperationId() + "Head")
        .summary("Returns the headers of the GET response without the body")
        .tags(get.getTags())
        .parameters(
            get.getParameters().stream()
                .filter(each ->
                    !"from".equals(each.getName())
                        && !String.valueOf(each.getRef()).endsWith(ApiHeader.LAST_EVENT_ID.name()))
                .toList())
        .responses(responses.addAPIResponse("200", success("The resource exists")));
  }

  private static APIResponse success(String description) {
    return SharedComponents.withRevisionHeaders(
        OASFactory.createAPIResponse().description(description));
  }

  private static void describeBody(Operation operation, Endpoint endpoint) {
    RawBody raw = endpoint.method().getAnnotation(RawBody.class);
    Endpoint.Body json = endpoint.body();
    if (raw != null) {
      Content content = OASFactory.createContent();
      for (String type : raw.value()) {
        content.addMediaType(type, media(string().format("binary")));
      }
      operation.setRequestBody(OASFactory.createRequestBody().required(true).content(content));
    } else if (json != null) {
      operation.getRequestBody().setRequired(json.required());
    }
  }

  private static void describeEvents(APIResponse response, Endpoint endpoint) {
    Events events = endpoint.method().getAnnotation(Events.class);
    if (events != null) {
      boolean resumable = endpoint.headers().contains(ApiHeader.LAST_EVENT_ID);
      Content content = resumable ? response.getContent() : OASFactory.createContent();
      String description = "Events: " + events.value() + (resumable ? COMMON_EVENTS : "");
      response.setContent(
          content.addMediaType("text/event-stream", media(string().description(description))));
    }
  }

  private static Set<Integer> statuses(Operation operation, Endpoint endpoint) {
    Set<Integer> statuses = new TreeSet<>(List.of(400, 401, 403, 404, 429, 500, 503));
    if (!endpoint.httpMethod().equals("GET")) {
      Collections.addAll(statuses, 409, 507);
    }
    if (operation.getRequestBody() != null) {
      Collections.addAll(statuses, 408, 413, 415);
    }
    for (ApiHeader header : endpoint.headers()) {
      switch (header) {
        case IF_NONE_MATCH -> statuses.add(304);
        case LAST_EVENT_ID -> statuses.add(410);
        case IF_MATCH, IF_ABSENT, FENCE -> statuses.add(412);
        default -> {}
      }
    }
    Statuses more = endpoint.method().getAnnotation(Statuses.class);
    if (more != null) {
      Arrays.stream(more.value()).forEach(statuses::add);
    }
    return statuses;
  }
}
