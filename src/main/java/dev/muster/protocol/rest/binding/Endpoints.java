package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.HttpResultWriter;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Legacy;
import dev.muster.protocol.rest.Recorder;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.Path;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The REST API's endpoints. Lookups by path are linear, and meant for requests that cannot be
 * routed.
 */
@Singleton
public class Endpoints {
  private static final Pattern ENCODED_SLASH = Pattern.compile("%2[Ff]");

  private final Map<Method, Endpoint> byMethod = new HashMap<>();

  @Inject
  Endpoints(BeanManager beans) {
    this(beans.getBeans(Object.class).stream().<Class<?>>map(Bean::getBeanClass).toList());
  }

  public Endpoints(List<Class<?>> candidates) {
    for (Class<?> type : candidates) {
      Path path = type.getAnnotation(Path.class);
      if (path != null && path.value().startsWith("/api/")) {
        Endpoint.of(type).forEach(endpoint -> byMethod.put(endpoint.method(), endpoint));
      }
    }
  }

  public Collection<Endpoint> all() {
    return Collections.unmodifiableCollection(byMethod.values());
  }

  @Nullable Endpoint of(Method method) {
    return byMethod.get(method);
  }

  private Stream<Endpoint> at(String rawPath) {
    return all().stream().filter(endpoint -> endpoint.matches(rawPath));
  }

  public Optional<Endpoint> find(HttpServerRequest request) {
    String method = method(request);
    return at(String.valueOf(request.path()))
        .filter(endpoint -> endpoint.httpMethod().equals(method))
        .findAny();
  }

  private static String method(HttpServerRequest request) {
    String name = request.method().name();
    return name.equals("HEAD") ? "GET" : name;
  }

  /** Returns the methods at a path in alphabetical order, or none if there is no such resource. */
  public Set<String> methodsAt(String rawPath) {
    Set<String> methods = new TreeSet<>();
    at(rawPath).forEach(endpoint -> Collections.addAll(methods, endpoint.httpMethod(), "OPTIONS"));
    if (methods.contains("GET")) {
      methods.add("HEAD");
    }
    return methods;
  }

  /**
   * Parses a path. Generated clients encode the slashes in hierarchical names, so that is allowed.
   */
  public RequestPath parse(String rawPath) {
    Matcher slash = ENCODED_SLASH.matcher(rawPath);
    boolean inName =
        slash.find()
            && all().stream()
                .mapToInt(endpoint -> endpoint.hierarchyStart(rawPath))
                .anyMatch(start -> start >= 0 && start <= slash.start());
    return RequestPath.parse(inName ? slash.replaceAll("/") : rawPath);
  }

  /** Returns the 404 or 405 error for a request that matches no endpoint. */
  public ServiceException unmatched(HttpServerRequest request) {
    Set<String> allowed = methodsAt(String.valueOf(request.path()));
    return allowed.isEmpty()
        ? new ServiceException(
            ErrorCode.NOT_FOUND, "No such resource. See /q/openapi for the available routes.")
        : new ServiceException(
                ErrorCode.METHOD_NOT_ALLOWED, "This resource does not support the request method.")
            .with("allowed", allowed)
            .header("Allow", String.join(", ", allowed));
  }

  /** Returns the response for an error, which is audited here if no service saw the request. */
  public HttpResult reject(RoutingContext context, ServiceException error) {
    Recorder.tell(context, error); // LEGACY
    Call call = HttpCalls.find(context);
    if (call != null && call.operation() == null && !Legacy.is(context)) {
      HttpServerRequest request = context.request();
      Action action =
          find(request)
              .map(endpoint -> endpoint.method().getAnnotation(Performs.class))
              .map(Performs::value)
              .orElse(method(request).equals("GET") ? Action.READ : Action.UNKNOWN);
      String query = Query.ifReadable(request.query());
      call.attributedTo(Query.peek(query, "author", ""), Query.peek(query, "message", ""));
      HttpResultWriter.holdUntil(context, call.reject(action, error));
    }
    return ProblemDetails.result(error);
  }
}
