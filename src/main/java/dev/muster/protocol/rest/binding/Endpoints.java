package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Action;
import io.vertx.core.http.HttpServerRequest;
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
 * Indexes the REST endpoints. Lookups by path are linear, so they are meant for unroutable
 * requests.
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

  /** Returns the endpoint of a resource's Java method, whose name must be unique. */
  public Endpoint of(Object resource, String methodName) {
    return all().stream()
        .filter(endpoint -> endpoint.method().getDeclaringClass().isInstance(resource))
        .filter(endpoint -> endpoint.method().getName().equals(methodName))
        .findAny()
        .orElseThrow();
  }

  @Nullable Endpoint of(Method method) {
    return byMethod.get(method);
  }

  private Stream<Endpoint> matching(String rawPath) {
    return all().stream().filter(endpoint -> endpoint.matches(rawPath));
  }

  public Optional<Endpoint> find(HttpServerRequest request) {
    String method = method(request);
    return matching(String.valueOf(request.path()))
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
    matching(rawPath)
        .forEach(endpoint -> Collections.addAll(methods, endpoint.httpMethod(), "OPTIONS"));
    if (methods.contains("GET")) {
      methods.add("HEAD");
    }
    return methods;
  }

  /** Parses a path. Allows {@code %2F} in multi-segment names, as generated clients send it. */
  public RequestPath parse(String rawPath) {
    if (rawPath.indexOf('%') < 0) {
      return RequestPath.parse(rawPath);
    }
    Matcher slash = ENCODED_SLASH.matcher(rawPath);
    boolean inName =
        slash.find()
            && all().stream()
                .mapToInt(endpoint -> endpoint.multiSegmentStart(rawPath))
                .anyMatch(start -> start >= 0 && start <= slash.start());
    return RequestPath.parse(inName ? slash.replaceAll("/") : rawPath);
  }

  /** Returns the action to audit for a request that did not reach its service. */
  public Action auditAction(HttpServerRequest request) {
    boolean read = Set.of("GET", "OPTIONS").contains(method(request));
    return find(request)
        .map(endpoint -> endpoint.method().getAnnotation(Performs.class))
        .map(performs -> select(performs, Query.nullIfMalformed(request.query())))
        .orElse(read ? Action.READ : Action.UNKNOWN);
  }

  private static Action select(Performs performs, @Nullable String query) {
    for (Performs.Variant variant : performs.unless()) {
      String[] expected = variant.query().split("=", 2);
      String value = Query.peek(query, expected[0], "false");
      if (expected.length == 1 ? !value.equals("false") : value.equals(expected[1])) {
        return variant.action();
      }
    }
    return performs.value();
  }
}
