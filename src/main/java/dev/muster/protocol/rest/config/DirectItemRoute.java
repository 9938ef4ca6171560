package dev.muster.protocol.rest.config;

import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.HttpResultWriter;
import dev.muster.protocol.http.RequestGate;
import dev.muster.protocol.rest.RestProtocol;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.Endpoint;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.PublicationParams;
import dev.muster.protocol.rest.binding.RequestBinder;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.config.ConfigItemResource.MetadataParams;
import dev.muster.service.Workers;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.quarkus.vertx.http.runtime.security.QuarkusHttpUser;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@link ConfigItemResource} without JAX-RS for plain reads, long polls and publishes. That
 * saves a third of a read's time and of a waiting poll's memory. Streams, and requests with
 * anything to decode or validate in their URL, go through JAX-RS to the same methods.
 */
@Singleton
class DirectItemRoute {
  /** Runs after Quarkus' CORS and authorization filters. */
  private static final int PRIORITY = 99;

  private static final String NAMESPACES = "/api/v1/namespaces/";
  private static final String CONFIGS = "/configs/";

  private static final Map<String, PollParams> READ_QUERIES =
      Map.of(
          "", new PollParams(null),
          "consistency=local", new PollParams("local"),
          "consistency=linearizable", new PollParams("linearizable"));

  private final ConfigItemResource resource;
  private final RestProtocol protocol;
  private final Endpoint get;
  private final Endpoint put;
  private final String template;

  DirectItemRoute(ConfigItemResource resource, RestProtocol protocol, Endpoints endpoints) {
    this.resource = resource;
    this.protocol = protocol;
    this.get = endpoints.of(ConfigItemResource.class, "GET");
    this.put = endpoints.of(ConfigItemResource.class, "PUT");
    this.template = get.template();
  }

  void register(@Observes Filters filters) {
    filters.register(this::route, PRIORITY);
  }

  private void route(RoutingContext context) {
    HttpServerRequest request = context.request();
    ItemPath item = item(request.path());
    String query = request.query() == null ? "" : request.query();
    PollParams poll = READ_QUERIES.get(query);
    if (item != null
        && request.method() == HttpMethod.GET
        && poll != null
        && !Headers.wantsEvents(context)) {
      serve(context, get, item, () -> read(item, poll));
    } else if (item != null && request.method() == HttpMethod.PUT && query.isEmpty()) {
      serve(context, put, item, () -> publish(item));
    } else {
      context.next();
    }
  }

  /** Returns the item at a path that {@link RequestGate} has validated, unless it is encoded. */
  private static @Nullable ItemPath item(String path) {
    int end = path.startsWith(NAMESPACES) ? path.indexOf('/', NAMESPACES.length()) : -1;
    return path.startsWith(CONFIGS, end) && path.indexOf('%') < 0
        ? new ItemPath(
            path.substring(NAMESPACES.length(), end), path.substring(end + CONFIGS.length()))
        : null;
  }

  private Uni<HttpResult> read(ItemPath item, PollParams poll) {
    return resource.get(item, null, null, null, poll, new StreamParams(null));
  }

  private Uni<HttpResult> publish(ItemPath item) {
    var metadata = new MetadataParams(null, null, null, null);
    return Workers.resumeOnEventLoop(
            resource.put(item, metadata, new PublicationParams(new Attribution(null, null), null)))
        .flatMap(HttpResult::json);
  }

  private void serve(
      RoutingContext context, Endpoint endpoint, ItemPath item, Supplier<Uni<HttpResult>> method) {
    RequestGate.tagMetrics(template);
    // Only Quarkus' authorization filter reads it, and a long poll would retain it.
    context.remove(QuarkusHttpUser.DEFERRED_IDENTITY_KEY);
    Uni<HttpResult> result;
    try {
      result = RequestBinder.invoke(endpoint, context, item.namespace(), method);
    } catch (RuntimeException invalid) {
      result = Uni.createFrom().failure(invalid);
    }
    HttpResultWriter.write(context, protocol, result);
  }
}
