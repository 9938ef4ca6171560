package dev.muster.protocol.rest;

import static dev.muster.service.Workers.resumeOnEventLoop;

import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.HttpResultWriter;
import dev.muster.protocol.http.RequestGate;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.DirectWriteParams;
import dev.muster.protocol.rest.binding.Endpoint;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.PublicationParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.RequestBinder;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.binding.WatchableEndpoints;
import dev.muster.protocol.rest.config.CharsetParam;
import dev.muster.protocol.rest.config.ConfigItemResource;
import dev.muster.protocol.rest.config.ConfigItemResource.MetadataParams;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.config.PollResource;
import dev.muster.protocol.rest.config.delivery.ReportsResource;
import dev.muster.protocol.rest.config.effective.EffectiveResource;
import dev.muster.protocol.rest.discovery.InstancesResource;
import dev.muster.protocol.rest.discovery.InstancesResource.InstancePath;
import dev.muster.service.Versioned;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.quarkus.vertx.http.runtime.security.QuarkusHttpUser;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Calls the resource methods of the most frequent requests without JAX-RS. That saves a third of a
 * read's time and of a waiting poll's memory. Streams, and requests whose URL matches no pattern
 * below, go through JAX-RS to the same methods.
 */
@Singleton
class DirectRoutes {
  /** Runs after Quarkus' CORS and authorization filters. */
  private static final int PRIORITY = 99;

  private static final String NAME = "([^/%?;]+)";
  private static final String NAMESPACE = "/api/v1/namespaces/" + NAME;
  private static final String ITEM = "/api/v1/namespaces/([^/%?]+)/configs/([^%?]+)";
  private static final String READ = ITEM + "(?:\\?consistency=(local|linearizable))?";
  private static final String EFFECTIVE = NAMESPACE + "/effective/" + NAME + "(?:\\?.*)?";
  private static final String LEASE =
      NAMESPACE + "/services/" + NAME + "/instances/" + NAME + "/lease";
  private static final String REPORT = NAMESPACE + "/reports/([^%?;]+)\\?revision=([1-9]\\d{0,17})";

  /** The pattern's first group is the namespace. {@link RequestGate} has validated the path. */
  private record Route(Endpoint endpoint, Pattern uri, Function<Matcher, Uni<HttpResult>> call) {}

  private final List<Route> routes = new ArrayList<>();
  private final RestProtocol protocol;
  private final Endpoints endpoints;

  DirectRoutes(
      RestProtocol protocol,
      Endpoints endpoints,
      ConfigItemResource items,
      EffectiveResource effective,
      WatchableEndpoints watchable,
      PollResource polls,
      InstancesResource instances,
      ReportsResource reports) {
    this.protocol = protocol;
    this.endpoints = endpoints;
    var charset = new CharsetParam(null);
    var metadata = new MetadataParams(null, null, null, null);
    var publication =
        new DirectWriteParams(
            new PublicationParams(new Attribution(null, null), new AllowParam(null), null), null);
    var noStream = new StreamParams(null);
    add(items, "get", READ, uri -> items.get(item(uri), null, null, null, poll(uri), noStream));
    add(items, "put", ITEM, uri -> json(items.put(item(uri), charset, metadata, publication)));
    add(effective, "get", EFFECTIVE, uri -> onEventLoop(watchable.get(uri.group())));
    add(polls, "poll", "/api/v1/()poll", uri -> polls.poll(new ReadParams(null)));
    add(instances, "renew", LEASE, uri -> onEventLoop(instances.renew(instance(uri), null)));
    add(
        reports,
        "put",
        REPORT,
        uri -> json(reports.put(item(uri), Long.valueOf(uri.group(3)), null, false)));
  }

  private void add(Object bean, String name, String uri, Function<Matcher, Uni<HttpResult>> call) {
    routes.add(new Route(endpoints.of(bean, name), Pattern.compile(uri), call));
  }

  private static ItemPath item(Matcher uri) {
    return new ItemPath(uri.group(1), uri.group(2));
  }

  private static InstancePath instance(Matcher uri) {
    return new InstancePath(uri.group(1), uri.group(2), uri.group(3));
  }

  private static PollParams poll(Matcher uri) {
    return new PollParams(uri.group(3));
  }

  private static Uni<HttpResult> json(Uni<? extends Versioned<?>> write) {
    return resumeOnEventLoop(write).flatMap(HttpResult::json);
  }

  /** Unlike {@code resumeOnEventLoop}, does not queue a ready result behind other requests. */
  private static Uni<HttpResult> onEventLoop(Uni<HttpResult> result) {
    ContextInternal loop = ContextInternal.current();
    return result.emitOn(task -> loop.emit(task, Runnable::run));
  }

  void register(@Observes Filters filters) {
    filters.register(this::route, PRIORITY);
  }

  private void route(RoutingContext context) {
    HttpServerRequest request = context.request();
    for (Route route : routes) {
      Endpoint endpoint = route.endpoint;
      if (endpoint.httpMethod().equals(request.method().name())
          && (endpoint.body() == null || "0".equals(request.getHeader("Content-Length")))) {
        Matcher uri = route.uri.matcher(request.uri());
        if (uri.matches() && !Headers.wantsEvents(context)) {
          serve(context, route, uri);
          return;
        }
      }
    }
    context.next();
  }

  private void serve(RoutingContext context, Route route, Matcher uri) {
    RequestGate.tagMetrics(route.endpoint.template());
    // Only Quarkus' authorization filter reads it, and a long poll would retain it.
    context.remove(QuarkusHttpUser.DEFERRED_IDENTITY_KEY);
    Supplier<Uni<? extends HttpResult>> result =
        () ->
            RequestBinder.invoke(
                route.endpoint, context, uri.group(1), () -> route.call.apply(uri));
    HttpResultWriter.write(context, protocol, Uni.createFrom().deferred(result));
  }
}
