package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.RevisionDeserializer;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.binding.Watchable;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.ProtectionService;
import dev.muster.service.discovery.ProtectionService.ServiceProtectionEnded;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceSet;
import dev.muster.service.discovery.ServiceSet.ServiceFilter;
import dev.muster.service.discovery.ServiceSet.ServicePage;
import dev.muster.service.discovery.SettingsService;
import dev.muster.service.discovery.SettingsService.ServiceReset;
import dev.muster.service.discovery.SettingsService.SettingsChanged;
import dev.muster.service.discovery.SubscriberService;
import dev.muster.service.discovery.SubscriberService.Confirmed;
import dev.muster.service.discovery.SubscriberService.SubscriberList;
import dev.muster.service.discovery.SubscriberService.Unsubscribed;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/services")
@Tag(name = "Services")
public class ServicesResource {
  private final CatalogService catalog;
  private final SettingsService settings;
  private final ProtectionService protection;
  private final SubscriberService subscribers;
  private final Views views;

  ServicesResource(
      CatalogService catalog,
      SettingsService settings,
      ProtectionService protection,
      SubscriberService subscribers,
      Views views) {
    this.catalog = catalog;
    this.settings = settings;
    this.protection = protection;
    this.subscribers = subscribers;
    this.views = views;
  }

  public record ServicePath(@RestPath String namespace, @RestPath String service) {
    ServiceKey key() {
      return new ServiceKey(namespace, service);
    }
  }

  /** A service's settings. The revision is 0 if they are the defaults. */
  public record Service(
      String name,
      long revision,
      String owner,
      String description,
      Map<String, String> metadata,
      double protectionThreshold,
      long protectionMaxSeconds,
      List<ServiceBody.Weight> weights,
      int failoverBelow,
      @Nullable List<String> warnings) {
    static Versioned<Service> changed(ServicePath path, Versioned<SettingsChanged> result) {
      return of(path, result.map(SettingsChanged::settings), result.get().warnings());
    }

    static Versioned<Service> of(
        ServicePath path, Versioned<ServiceSettings> result, @Nullable List<String> warnings) {
      return result.map(value ->
          new Service(
              path.service(),
              result.version(),
              value.owner(),
              value.description(),
              value.metadata(),
              value.protectionThreshold(),
              value.protectionMaxMillis() / 1_000,
              value.weights().stream().map(ServiceBody.Weight::of).toList(),
              value.failoverBelow(),
              warnings));
    }
  }

  public record Weights(
      @Schema(maxItems = DiscoveryLimits.WEIGHT_RULES_MAX) List<ServiceBody.Weight> weights) {}

  public record ConfirmationBody(
      @Min(0) @JsonDeserialize(using = RevisionDeserializer.class) Long revision) {}

  @GET
  @Operation(
      operationId = "listServices",
      summary = "List or watch services and their instance counts",
      description = ServiceSearch.PAGING_DESCRIPTION)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(ServicePage.class)
  @Events("`created`, `deleted` (`name`, `revision`)")
  public Uni<HttpResult> list(
      @RestPath String namespace,
      @BeanParam ServiceSearch search,
      @BeanParam PageParams page,
      @BeanParam PollParams poll,
      @BeanParam StreamParams stream) {
    if (stream.isRequested()) {
      ReadOptions options = new ReadParams(poll.consistency()).options();
      return catalog
          .watchServices(call(), namespace, options, stream.resumeRevision())
          .map(HttpResult::events);
    }
    return watch(namespace, search, page).run(call(), poll.options()).map(SharedJson::respond);
  }

  @Watchable("list")
  Read<byte[]> watch(String namespace, ServiceSearch search, PageParams page) {
    ServiceFilter filter = search.filter();
    Cursor cursor = page.cursor();
    var json =
        new SharedJson<ServiceSet>(
            views, cursor, all -> Json.encode(all.page(filter, cursor).withoutNamespaces()));
    return catalog.list(namespace, json);
  }

  @GET
  @Path("/{service}")
  @Operation(operationId = "getService", summary = "Read a service's settings or the defaults")
  public Uni<Versioned<Service>> get(@BeanParam ServicePath path, @BeanParam PollParams poll) {
    return settings
        .get(call(), path.key(), poll.options())
        .map(result -> Service.of(path, result, null));
  }

  @PUT
  @Path("/{service}")
  @Operation(
      operationId = "putService",
      summary = "Update a service's settings; omitted fields keep their values")
  @Performs(Action.SERVICE_PUT)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses(201)
  public Uni<Versioned<Service>> put(@BeanParam ServicePath path, ServiceBody body) {
    return settings
        .put(call(), path.key(), body::applyTo, expectedVersion())
        .map(result -> Service.changed(path, result));
  }

  @PUT
  @Path("/{service}/weights")
  @Operation(operationId = "putWeights", summary = "Replace a service's weight rules atomically")
  @Performs(Action.WEIGHTS_PUT)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<Service>> putWeights(@BeanParam ServicePath path, Weights body) {
    return settings
        .putWeights(call(), path.key(), ServiceBody.rules(body.weights()), expectedVersion())
        .map(result -> Service.changed(path, result));
  }

  @DELETE
  @Path("/{service}")
  @Operation(
      operationId = "deleteService",
      summary = "Reset a service's settings; its instances stay")
  @Performs(Action.SERVICE_DELETE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<ServiceReset>> reset(@BeanParam ServicePath path) {
    return settings.reset(call(), path.key(), expectedVersion());
  }

  @DELETE
  @Path("/{service}/protection")
  @Operation(
      operationId = "endProtection",
      summary = "End a service's mass-failure protection, so unresponsive instances expire")
  @Performs(Action.PROTECTION_DELETE)
  public Uni<Versioned<ServiceProtectionEnded>> endProtection(
      @BeanParam ServicePath path,
      @Parameter(description = "Requires that the protection has this `sinceMillis`") @RestQuery
          @Nullable Long sinceMillis) {
    return protection.endForService(call(), path.key(), sinceMillis);
  }

  @GET
  @Path("/{service}/subscribers")
  @Operation(
      operationId = "listSubscribers",
      summary = "List a service's subscribers on all nodes, oldest revision first")
  public Uni<Versioned<SubscriberList>> listSubscribers(
      @BeanParam ServicePath path,
      @Parameter(description = "The maximum number of results")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          @DefaultValue("" + RequestLimits.PAGE_ITEMS_DEFAULT)
          int limit) {
    return subscribers.list(call(), path.key(), limit);
  }

  @PUT
  @Path("/{service}/subscribers/{subscriber}")
  @Operation(
      operationId = "confirmSubscription",
      summary = "Confirm the revision that a client has applied to all its views of a service")
  @Performs(Action.SUBSCRIBER_PUT)
  public Uni<Versioned<Confirmed>> confirm(
      @BeanParam ServicePath path, @RestPath String subscriber, ConfirmationBody body) {
    return subscribers.confirm(call(), path.key(), subscriber, body.revision());
  }

  @DELETE
  @Path("/{service}/subscribers/{subscriber}")
  @Operation(
      operationId = "endSubscription",
      summary = "Declare that a client no longer calls a service, so that no drain waits for it")
  @Performs(Action.SUBSCRIBER_DELETE)
  public Uni<Versioned<Unsubscribed>> unsubscribe(
      @BeanParam ServicePath path, @RestPath String subscriber) {
    return subscribers.unsubscribe(call(), path.key(), subscriber);
  }

  private static @Nullable Long expectedVersion() {
    Precondition condition = precondition();
    if (condition instanceof Precondition.Present) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER,
          "'If-Match: *' is not supported here. Send the revision you read.");
    }
    if (condition instanceof Precondition.Modified modified) {
      return modified.revision();
    }
    return condition instanceof Precondition.Absent ? Versioned.ABSENT : null;
  }
}
