package dev.muster.protocol.rest.discovery;

import static dev.muster.error.MusterException.invalidParameter;
import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.AppliedHeader;
import dev.muster.protocol.rest.binding.CountsHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.binding.Watchable;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.protocol.rest.session.KeepAliveParams;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.config.denial.RefusedRegistrations;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.CatalogService.RegisteredInstance;
import dev.muster.service.discovery.DrainService;
import dev.muster.service.discovery.DrainService.DrainStatus;
import dev.muster.service.discovery.RegistrationService;
import dev.muster.service.discovery.RegistrationService.InstanceRegistered;
import dev.muster.service.discovery.RegistrationService.InstanceRemoved;
import dev.muster.service.discovery.RegistrationService.LeaseRenewed;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import io.vertx.core.net.impl.ConnectionBase;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/services/{service}/instances")
@Tag(name = "Services")
public class InstancesResource {
  private final CatalogService catalog;
  private final RegistrationService registrations;
  private final RefusedRegistrations refusals;
  private final DrainService drains;
  private final Views views;
  private final CountsHeader counts;
  private final AppliedHeader applied;
  private final ClusterClock clock;

  InstancesResource(
      CatalogService catalog,
      RegistrationService registrations,
      RefusedRegistrations refusals,
      DrainService drains,
      Views views,
      CountsHeader counts,
      AppliedHeader applied,
      ClusterClock clock) {
    this.catalog = catalog;
    this.registrations = registrations;
    this.refusals = refusals;
    this.drains = drains;
    this.views = views;
    this.counts = counts;
    this.applied = applied;
    this.clock = clock;
  }

  public record InstancePath(
      @RestPath String namespace, @RestPath String service, @RestPath String id) {
    InstanceKey key() {
      return new InstanceKey(namespace, service, id);
    }
  }

  public record ListFormat(
      @Parameter(
              description =
                  "`compact` returns each instance as an array of id, address, port, weight and"
                      + " zone. It omits critical and drained instances, and is not paginated")
          @RestQuery
          @Schema(enumeration = "compact")
          @Nullable String form,
      @Parameter(description = "The maximum number of results")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          @Nullable Integer limit,
      @Parameter(description = "The `next` value of the previous page") @RestQuery
          @Nullable String cursor) {
    /** Returns the cursor. The limit defaults to the maximum, for clients that do not paginate. */
    Cursor page() {
      if (form != null && (limit != null || cursor != null)) {
        throw invalidParameter("form", "cannot be combined with 'limit' or 'cursor'; use 'subset'");
      }
      return new PageParams(limit == null ? RequestLimits.PAGE_ITEMS_MAX : limit, cursor).cursor();
    }
  }

  @Schema(requiredProperties = "status")
  public record Heartbeat(
      @Schema(enumeration = {"pass", "warn", "fail"}) @Nullable String status,
      @Nullable String output) {}

  @GET
  @Operation(operationId = "listInstances", summary = "List or watch a service's instances")
  @Accepts(ApiHeader.CLIENT_NAME)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(InstanceSchemas.InstanceList.class)
  @Events(
      "`created`, `changed` (a `ServiceInstance`), `deleted` (`id`, `revision`), `service`"
          + " (`revision`): the service settings changed")
  public Uni<HttpResult> list(
      @BeanParam ServicesResource.ServicePath path,
      @BeanParam InstanceFilter filter,
      @BeanParam InstanceFilter.Preferences preferences,
      @BeanParam ListFormat format,
      @BeanParam PollParams poll,
      @BeanParam StreamParams stream) {
    if (stream.isRequested("health", "tag", "where", "port", "regions")) {
      return catalog
          .watchInstances(
              call(),
              path.key(),
              filter.selection(null),
              new ReadParams(poll.consistency()).options(),
              stream.resumeRevision(),
              poll.normalizedQuery(),
              InstanceJson::event)
          .map(HttpResult::events);
    }
    ReadOptions options = poll.options();
    String view = subscription(format, poll).apply(call(), options);
    return catalog
        .instances(call(), path.key(), options, view, renderer(filter, preferences, format))
        .map(SharedJson::respond);
  }

  @Watchable("list")
  Read<byte[]> watch(
      ServicesResource.ServicePath path,
      InstanceFilter filter,
      InstanceFilter.Preferences preferences,
      ListFormat format,
      PollParams poll) {
    return catalog.instances(
        path.key(), subscription(format, poll), renderer(filter, preferences, format));
  }

  /** Returns a function that gives the name of a caller's subscription, or null if it has none. */
  private static BiFunction<Call, ReadOptions, @Nullable String> subscription(
      ListFormat format, PollParams poll) {
    String query = format.cursor() == null ? poll.normalizedQuery() : null;
    boolean hasPreference = context().request().headers().contains("Prefer");
    return (call, options) ->
        hasPreference || call.caller().clientId() != null || !options.known().isEmpty()
            ? query
            : null;
  }

  private Function<ServiceView, Observation<byte[]>> renderer(
      InstanceFilter filter, InstanceFilter.Preferences preferences, ListFormat format) {
    boolean compact = format.form() != null;
    boolean firstPage = format.cursor() == null;
    Cursor page = format.page();
    // The compact form cannot mark the instances that are out of traffic, so it must omit them.
    Selection selection = filter.selection(preferences, compact ? Health.WARNING : null, null);
    var json =
        new SharedJson<ServiceView>(
            views,
            page,
            service ->
                compact
                    ? InstanceJson.compact(service, selection)
                    : InstanceJson.page(service, selection, page));
    return service -> {
      Observation<byte[]> list = json.apply(service);
      // The ETag covers all pages, so only a complete list can show that nothing changed.
      boolean complete = compact || (firstPage && service.size() <= page.limit());
      return complete ? list.withFingerprint(list.value()) : list;
    };
  }

  @GET
  @Path("/{id}")
  @Operation(operationId = "getInstance", summary = "Read an instance")
  @Produces(HttpResult.JSON)
  @APIResponseSchema(InstanceSchemas.InstanceDetail.class)
  public Uni<HttpResult> get(@BeanParam InstancePath path, @BeanParam PollParams poll) {
    return catalog
        .instance(call(), path.key(), poll.options())
        .map(result -> HttpResult.from(result, this::detail));
  }

  @PUT
  @Path("/{id}")
  @Operation(
      operationId = "registerInstance",
      summary = "Register an instance; repeating the request renews its lease")
  @Performs(Action.INSTANCE_PUT)
  @Accepts({ApiHeader.SESSION_SECRET_IF_BOUND, ApiHeader.CLIENT_NAME, ApiHeader.LEASE_SESSION})
  @Produces(HttpResult.JSON)
  @APIResponseSchema(InstanceRegistered.class)
  @Statuses(201)
  public Uni<HttpResult> register(@BeanParam InstancePath path, InstanceBody body) {
    if (!(precondition() instanceof Precondition.None)) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "Registration does not support If-Match or If-None-Match.");
    }
    InstanceKey key = path.key();
    return refusals
        .track(
            call(),
            key.namespace(),
            () -> registrations.register(call(), key, body.toRegistration(context()), requester()))
        .map(result -> withLease(result, result.get().ttlSeconds()));
  }

  @DELETE
  @Path("/{id}")
  @Operation(operationId = "deregisterInstance", summary = "Deregister an instance")
  @Performs(Action.INSTANCE_DELETE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.LEASE_SESSION})
  @Statuses(409)
  public Uni<Versioned<InstanceRemoved>> deregister(@BeanParam InstancePath path) {
    if (precondition() instanceof Precondition.Absent) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "'If-None-Match: *' cannot be used with DELETE.");
    }
    return registrations.deregister(call(), path.key(), requester());
  }

  @PUT
  @Path("/{id}/lease")
  @Operation(
      operationId = "renewLease",
      summary = "Renew a lease and optionally report health; on 404, register again")
  @Performs(Action.INSTANCE_PUT)
  @Produces(HttpResult.JSON)
  @Accepts({
    ApiHeader.REQUEST_COUNTS,
    ApiHeader.SOURCE_COUNTS,
    ApiHeader.APPLIED,
    ApiHeader.IF_MATCH,
    ApiHeader.LEASE_SESSION
  })
  @APIResponseSchema(LeaseRenewed.class)
  public Uni<HttpResult> renew(@BeanParam InstancePath path, @Nullable Heartbeat body) {
    var health = body == null ? null : HealthReport.of(body.status(), body.output());
    InstanceKey key = path.key();
    counts.acceptWithHeartbeat(key);
    var connection = (ConnectionBase) context().request().connection();
    var beat = HeartbeatRhythm.receive(connection.channel(), key, clock.monotonicMillis());
    boolean isRoutine = beat.isRoutine() && health == null;
    return applied.acceptAfter(
        registrations
            .renew(call(), key, isRoutine ? requester().routinely() : requester(), health)
            .map(result -> {
              Number ttlSeconds = result.get().ttlSeconds();
              if (result.get().displaced() == null) {
                beat.onRenewed(1_000 * ttlSeconds.longValue());
              }
              return withLease(result, ttlSeconds);
            }));
  }

  @GET
  @Path("/{id}/lease")
  @Operation(operationId = "streamLease", summary = "Renew a lease while a stream is open")
  @Statuses(409)
  @Accepts(ApiHeader.LEASE_SESSION)
  @Events(KeepAliveParams.EVENTS)
  public Uni<HttpResult> stream(@BeanParam InstancePath path, @BeanParam KeepAliveParams params) {
    return params.stream(() -> registrations.keepAlive(call(), path.key(), requester()));
  }

  @PUT
  @Path("/{id}/drain")
  @Operation(
      operationId = "drainInstance",
      summary = "Drain an instance and optionally wait for subscribers to confirm",
      description =
          "With `Prefer: wait=30`, waits up to 30 seconds for every subscriber to confirm a list"
              + " without the instance. `drained` is true if all did; otherwise `unconfirmed`"
              + " lists the rest. Repeat the request to keep waiting. `draining` is false if the"
              + " drain was cancelled meanwhile.")
  @Performs(Action.DRAIN_PUT)
  @Accepts({ApiHeader.PREFER, ApiHeader.IF_MATCH, ApiHeader.LEASE_SESSION})
  @Statuses(409)
  public Uni<Versioned<DrainStatus>> drain(@BeanParam InstancePath path) {
    return drains.drain(
        call(), path.key(), requester(), Duration.ofSeconds(Headers.waitSeconds(context())));
  }

  @GET
  @Path("/{id}/drain")
  @Operation(
      operationId = "getDrain",
      summary = "Read a drain's status and unconfirmed subscribers")
  public Uni<Versioned<DrainStatus>> getDrain(
      @BeanParam InstancePath path, @BeanParam ReadParams read) {
    return drains.get(call(), path.key(), read.options());
  }

  @DELETE
  @Path("/{id}/drain")
  @Operation(operationId = "undrainInstance", summary = "Cancel a drain")
  @Performs(Action.DRAIN_DELETE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.LEASE_SESSION})
  @Statuses(409)
  public Uni<Versioned<DrainStatus>> undrain(@BeanParam InstancePath path) {
    return drains.cancel(call(), path.key(), requester());
  }

  /** Describes the sender of the current request. */
  private static Requester requester() {
    Requester requester =
        Requester.at(call().caller().address())
            .expecting(
                precondition() instanceof Precondition.Modified match ? match.revision() : null);
    String header = ApiHeader.LEASE_SESSION.headerName();
    String session = Headers.single(context(), header);
    if (session == null) {
      return requester;
    }
    return requester.withSession(
        session.equals("new")
            ? null
            : SessionId.parse(session)
                .orElseThrow(() ->
                    new MusterException(
                        ErrorCode.INVALID_HEADER, header + " must be a session id or 'new'.")));
  }

  private HttpResult detail(HttpResult head, RegisteredInstance instance) {
    HttpResult json = head.withJson(InstanceJson.detail(instance, clock.millis()));
    return instance.callerSpecific() ? json.withHeader("Cache-Control", "no-store") : json;
  }

  private static HttpResult withLease(Versioned<?> result, @Nullable Number seconds) {
    HttpResult json = HttpResult.from(result, HttpResult::withJson);
    return seconds == null ? json : json.withHeader("Muster-Lease-Seconds", seconds.toString());
  }
}
