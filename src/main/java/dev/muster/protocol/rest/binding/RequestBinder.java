package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.Query;
import dev.muster.service.Call;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ResourceInfo;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jspecify.annotations.Nullable;

/** Validates a routed request against its {@link Endpoint} before JAX-RS binds the parameters. */
public class RequestBinder {
  private static final String QUERY = Query.class.getName();

  private final Endpoints endpoints;

  RequestBinder(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  @ServerRequestFilter
  public Uni<Void> bind(
      ResourceInfo resource, ContainerRequestContext request, RoutingContext context) {
    Endpoint endpoint = endpoints.of(resource.getResourceMethod());
    if (endpoint == null) {
      return Uni.createFrom().voidItem();
    }
    if (!endpoint.method().isAnnotationPresent(AnyQuery.class)) {
      bindQuery(endpoint, context);
    }
    bindHeaders(
        endpoint.headers(),
        context,
        () -> request.getUriInfo().getPathParameters().getFirst("namespace"));
    Endpoint.Body body = endpoint.body();
    return body == null
        ? Uni.createFrom().voidItem()
        : JsonBodyReader.prefetch(body, request, context);
  }

  /**
   * Calls a resource method for a request that bypasses JAX-RS, after validating its headers and
   * reading its JSON body. The caller binds the other parameters.
   *
   * @param method receives the body, or null if there is none
   */
  public static <T> Uni<T> invoke(
      Endpoint endpoint,
      RoutingContext context,
      @Nullable String namespace,
      Function<@Nullable Object, Uni<T>> method) {
    bindHeaders(endpoint.headers(), context, () -> namespace);
    Endpoint.Body body = endpoint.body();
    return body == null || (!body.required() && Bodies.isAbsent(context.request()))
        ? call(context, method, null)
        : JsonBodyReader.read(body, context).flatMap(value -> call(context, method, value));
  }

  private static <T> T call(
      RoutingContext context, Function<@Nullable Object, T> method, @Nullable Object body) {
    return CurrentRequest.during(context, null, () -> method.apply(body));
  }

  /** Returns the validated query of a routed request. */
  public static Query query(RoutingContext context) {
    return context.get(QUERY);
  }

  private static void bindQuery(Endpoint endpoint, RoutingContext context) {
    Query query = Query.of(context, endpoint.query().keySet());
    context.put(QUERY, query);
    if (query.all().isEmpty()) {
      return;
    }
    // Replaces the values that Vert.x parsed: it also splits at semicolons.
    MultiMap bound = context.queryParams().clear();
    endpoint
        .query()
        .forEach((name, parameter) -> {
          if (query.text(name) != null) {
            bound.add(name, parameter.normalize(query, name));
          }
        });
  }

  private static void bindHeaders(
      Set<ApiHeader> accepted, RoutingContext context, Supplier<@Nullable String> namespace) {
    Call call = HttpCalls.call(context);
    if (accepted.contains(ApiHeader.CLIENT_NAME)) {
      call.fromClient(
          ClientHeaders.name(context),
          accepted.contains(ApiHeader.CLIENT_LABELS) ? ClientHeaders.labels(context) : Map.of());
    }
    if (context.request().headers().contains(ApiHeader.FENCE.headerName())) {
      if (!accepted.contains(ApiHeader.FENCE)) {
        throw FenceHeader.unsupported();
      }
      call.fencedBy(FenceHeader.parse(context, namespace.get()));
    }
  }
}
