package dev.muster.protocol.rest;

import static dev.muster.service.Workers.resumeOnEventLoop;

import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.RequestGate;
import dev.muster.protocol.http.RequestPath;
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
import dev.muster.protocol.rest.config.delivery.ReportBatchResource;
import dev.muster.protocol.rest.config.delivery.ReportBatchResource.ReportsBody;
import dev.muster.protocol.rest.config.delivery.ReportsResource;
import dev.muster.protocol.rest.config.delivery.RestartsResource;
import dev.muster.protocol.rest.config.delivery.RestartsResource.RestartConsent;
import dev.muster.protocol.rest.config.effective.EffectiveResource;
import dev.muster.protocol.rest.discovery.InstanceBody;
import dev.muster.protocol.rest.discovery.InstancesResource;
import dev.muster.protocol.rest.discovery.InstancesResource.Heartbeat;
import dev.muster.protocol.rest.discovery.InstancesResource.InstancePath;
import dev.muster.service.Versioned;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Calls the resource methods of the most frequent requests without JAX-RS. That saves a third of a
 * read's time and of a waiting poll's memory. Streams, and requests that match no route below, go
 * through JAX-RS to the same methods.
 */
@Singleton
class DirectRoutes {
  private static final String CONSISTENCY = "consistency=";
  private static final String REVISION = "revision=";

  private static final Predicate<String> NO_QUERY = String::isEmpty;
  private static final Predicate<String> READ_QUERY =
      Set.of("", CONSISTENCY + "local", CONSISTENCY + "linearizable")::contains;

  /** A resource method, the raw queries for which it is called directly, and that call. */
  record Route(
      Endpoint endpoint, Predicate<String> queries, Function<Arguments, Uni<HttpResult>> call) {}

  /**
   * The arguments of a resource method.
   *
   * @param path the decoded segments, of which the first three are {@code api/v1/namespaces}
   */
  record Arguments(HttpServerRequest request, List<String> path, @Nullable Object body) {
    String namespace() {
      return path.get(3);
    }

    ItemPath item() {
      return new ItemPath(namespace(), name(path.size()));
    }

    /** Returns the name that starts after the namespace's collection, and ends before a segment. */
    String name(int end) {
      return end == 6 ? path.get(5) : String.join("/", path.subList(5, end));
    }

    InstancePath instance() {
      return new InstancePath(namespace(), path.get(5), path.get(7));
    }

    PollParams poll() {
      String query = query(request);
      return new PollParams(query.isEmpty() ? null : query.substring(CONSISTENCY.length()));
    }

    <T> T body(Class<T> type) {
      return type.cast(Objects.requireNonNull(body));
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private final Endpoints endpoints;

  /** Quarkus applies its authorization policies on the way to JAX-RS. */
  private final boolean hasPolicies;

  DirectRoutes(
      VertxHttpConfig config,
      Endpoints endpoints,
      ConfigItemResource items,
      EffectiveResource effective,
      WatchableEndpoints watchable,
      PollResource polls,
      InstancesResource instances,
      ReportsResource reports,
      ReportBatchResource batches,
      RestartsResource restarts) {
    this.hasPolicies = !config.auth().permissions().isEmpty();
    this.endpoints = endpoints;
    var charset = new CharsetParam(null);
    var metadata = new MetadataParams(null, null, null, null);
    var publication =
        new DirectWriteParams(
            new PublicationParams(new Attribution(null, null), new AllowParam(null), null), null);
    var noStream = new StreamParams(null);
    var local = new ReadParams(null);
    add(polls, "poll", NO_QUERY, in -> polls.poll(local));
    add(
        instances,
        "renew",
        NO_QUERY,
        in -> onEventLoop(instances.renew(in.instance(), (Heartbeat) in.body)));
    add(
        instances,
        "register",
        NO_QUERY,
        in -> onEventLoop(instances.register(in.instance(), in.body(InstanceBody.class))));
    add(
        reports,
        "put",
        query -> revision(query) > 0,
        in -> json(reports.put(in.item(), revision(query(in.request)), null, false)));
    add(
        batches,
        "post",
        NO_QUERY,
        in -> json(batches.post(in.namespace(), in.body(ReportsBody.class))));
    add(
        restarts,
        "consent",
        NO_QUERY,
        in ->
            json(
                restarts.consent(
                    in.namespace(), in.name(in.path.size() - 1), in.body(RestartConsent.class))));
    add(effective, "get", _ -> true, in -> onEventLoop(watchable.get(in.request.uri())));
    add(
        items,
        "get",
        READ_QUERY,
        in -> items.get(in.item(), null, null, null, in.poll(), noStream));
    add(items, "put", NO_QUERY, in -> json(items.put(in.item(), charset, metadata, publication)));
  }

  private void add(
      Object resource,
      String method,
      Predicate<String> queries,
      Function<Arguments, Uni<HttpResult>> call) {
    routes.add(new Route(endpoints.of(resource, method), queries, call));
  }

  private static String query(HttpServerRequest request) {
    return Objects.requireNonNullElse(request.query(), "");
  }

  /** Returns the revision if the query has nothing else, and otherwise -1. */
  private static long revision(String query) {
    return query.startsWith(REVISION)
        ? Numbers.parseNonNegative(query.substring(REVISION.length()))
        : -1;
  }

  private static Uni<HttpResult> json(Uni<? extends Versioned<?>> write) {
    return resumeOnEventLoop(write).flatMap(HttpResult::json);
  }

  /** Unlike {@code resumeOnEventLoop}, does not queue a ready result behind other requests. */
  private static Uni<HttpResult> onEventLoop(Uni<HttpResult> result) {
    ContextInternal loop = ContextInternal.current();
    return result.emitOn(task -> loop.emit(task, Runnable::run));
  }

  /**
   * Returns the request's route, or null if JAX-RS must serve it. That includes a browser's request
   * with an Origin, to which Quarkus applies its CORS settings.
   */
  @Nullable Route find(HttpServerRequest request) {
    if (hasPolicies
        || !request.uri().startsWith("/")
        || request.headers().contains(HttpHeaderNames.ORIGIN)
        || Headers.acceptsEvents(request)) {
      return null;
    }
    for (Route route : routes) {
      if (route.endpoint.httpMethod().equals(request.method().name())
          && route.endpoint.matches(request.path())) {
        return route.queries.test(query(request)) ? route : null;
      }
    }
    return null;
  }

  /** Calls the route's resource method. {@link RequestGate} has validated the path. */
  static Uni<HttpResult> call(Route route, RoutingContext context) {
    RequestGate.tagMetrics(route.endpoint.template());
    List<String> path = RequestPath.of(context).segments();
    return RequestBinder.invoke(
        route.endpoint,
        context,
        path.size() > 3 ? path.get(3) : null,
        body -> route.call.apply(new Arguments(context.request(), path, body)));
  }
}
