package dev.muster.protocol.rest.discovery;

import static dev.muster.discovery.DiscoveryLimits.BULK_MAX;
import static dev.muster.discovery.DiscoveryLimits.NAME_LENGTH_MAX;
import static dev.muster.discovery.DiscoveryLimits.NAME_PATTERN;
import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.format.json.Json;
import dev.muster.format.json.SurrogateCheck;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.JsonBodyReader;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.RegistrationService;
import dev.muster.service.discovery.RegistrationService.BulkEntry;
import dev.muster.service.discovery.RegistrationService.BulkOutcome;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/instances")
@Tag(name = "Services")
public class BulkResource {
  private final RegistrationService registrations;

  BulkResource(RegistrationService registrations) {
    this.registrations = registrations;
  }

  /** A bulk request. Entries stay raw JSON, so that a malformed one fails independently. */
  public record BulkBody(
      @Schema(implementation = BulkRegister[].class, maxItems = BULK_MAX)
          @Nullable List<JsonNode> register,
      @Schema(implementation = BulkRenew[].class, maxItems = BULK_MAX)
          @Nullable List<JsonNode> renew,
      @Schema(implementation = BulkDeregister[].class, maxItems = BULK_MAX)
          @Nullable List<JsonNode> deregister) {}

  @Schema
  record BulkRegister(
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String service,
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String id,
      @Schema(implementation = InstanceBody.class) JsonNode instance) {}

  @Schema
  record BulkRenew(
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String service,
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String id,
      @Schema(enumeration = {"pass", "warn", "fail"}) @Nullable String status,
      @Nullable String output) {}

  @Schema
  record BulkDeregister(
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String service,
      @Schema(maxLength = NAME_LENGTH_MAX, pattern = NAME_PATTERN) String id) {}

  /** The result of one entry, with the status that a single request would have had. */
  public record BulkResult(
      String action,
      @Nullable String service,
      @Nullable String id,
      int status,
      @Nullable Long revision,
      @Nullable String session,
      @Nullable Long heldBackSeconds,
      @Nullable Boolean displaced,
      @Nullable Map<String, Object> problem) {}

  public record BulkResults(List<BulkResult> results, long failed) {}

  @POST
  @Operation(
      operationId = "bulkInstances",
      summary = "Register, renew and deregister instances; entries fail independently")
  @Performs(Action.INSTANCE_PUT)
  @Accepts(ApiHeader.SESSION_SECRET_IF_BOUND)
  public Uni<Versioned<BulkResults>> run(
      @RestPath String namespace, @MaxBytes(RequestLimits.BULK_BODY_BYTES_MAX) BulkBody body) {
    RoutingContext context = context();
    List<RawEntry> entries = new ArrayList<>();
    add(entries, "register", body.register(), json -> register(json, context));
    add(entries, "renew", body.renew(), BulkResource::renew);
    add(entries, "deregister", body.deregister(), BulkResource::deregister);
    return registrations
        .bulk(call(), namespace, entries)
        .map(result -> result.map(outcomes -> results(entries, outcomes)));
  }

  private record RawEntry(String action, JsonNode json, Function<JsonNode, BulkEntry> decoder)
      implements Supplier<BulkEntry> {
    @Override
    public BulkEntry get() {
      return decoder.apply(json.isNull() ? JsonNodeFactory.instance.objectNode() : json);
    }

    BulkResult result(BulkOutcome outcome) {
      int status = outcome.created() ? 201 : 200;
      Map<String, Object> problem = null;
      if (outcome.error() != null) {
        status = outcome.error().status();
        problem = new LinkedHashMap<>(ProblemDetails.json(outcome.error()));
        problem.keySet().removeAll(List.of("type", "status"));
      }
      var renewal = outcome.renewal();
      return new BulkResult(
          action,
          text("service"),
          text("id"),
          status,
          outcome.revision(),
          outcome.session(),
          renewal == null ? null : renewal.heldBackSeconds(),
          renewal == null ? null : renewal.displaced(),
          problem);
    }

    private @Nullable String text(String field) {
      String value = json.path(field).textValue();
      return value == null ? null : SurrogateCheck.sanitize(value);
    }
  }

  private static void add(
      List<RawEntry> entries,
      String action,
      @Nullable List<JsonNode> list,
      Function<JsonNode, BulkEntry> decoder) {
    if (list != null) {
      list.forEach(json -> entries.add(new RawEntry(action, json, decoder)));
    }
  }

  private static BulkEntry register(JsonNode json, RoutingContext context) {
    var entry = decode(json, BulkRegister.class);
    return new BulkEntry.Register(
        entry.service,
        entry.id,
        decode(entry.instance, InstanceBody.class).toRegistration(context));
  }

  private static BulkEntry renew(JsonNode json) {
    var entry = decode(json, BulkRenew.class);
    boolean hasHealthReport = entry.status != null || entry.output != null;
    return new BulkEntry.Renew(
        entry.service,
        entry.id,
        hasHealthReport ? HealthReport.of(entry.status, entry.output) : null);
  }

  private static BulkEntry deregister(JsonNode json) {
    var entry = decode(json, BulkDeregister.class);
    return new BulkEntry.Deregister(entry.service, entry.id);
  }

  private static <T> T decode(JsonNode json, Class<T> type) {
    T value = Json.decode(json, type);
    JsonBodyReader.requireFields(value, "");
    return value;
  }

  private static BulkResults results(List<RawEntry> entries, List<BulkOutcome> outcomes) {
    return new BulkResults(
        IntStream.range(0, entries.size())
            .mapToObj(i -> entries.get(i).result(outcomes.get(i)))
            .toList(),
        outcomes.stream().filter(outcome -> outcome.error() != null).count());
  }
}
