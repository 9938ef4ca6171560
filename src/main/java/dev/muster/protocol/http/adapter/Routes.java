package dev.muster.protocol.http.adapter;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Action;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An adapter's routes, matched against the raw path in the order in which they were added. JAX-RS
 * would drop trailing slashes, collapse {@code //} and cut {@code ;...}, which changes names.
 *
 * <p>Templates are relative to the base path. {@code {name}} matches within one segment, and {@code
 * {*name}} matches the rest of the path, even if it is empty. A trailing slash is optional.
 */
public final class Routes {
  private static final Pattern TOKEN = Pattern.compile("\\{(\\*?)(\\w+)}|[^{]+");

  private final List<Route> routes = new ArrayList<>();

  Routes() {}

  /** Decodes a request, calls a service and encodes the result. Runs on an event loop. */
  @FunctionalInterface
  public interface Handler {
    Uni<HttpResult> handle(Exchange exchange);
  }

  /** A route. Its action names the audit event of a request that fails before a service sees it. */
  record Route(
      HttpMethod method,
      String template,
      String literalPrefix,
      Pattern pattern,
      List<String> parameterNames,
      Action action,
      boolean isPublic,
      Handler handler) {}

  /** A matched route. It copies the parameters, so that a long poll retains no matcher. */
  record Match(Route route, List<String> values) {
    static Match of(Route route, Matcher matcher) {
      String[] values = new String[matcher.groupCount()];
      Arrays.setAll(values, index -> matcher.group(index + 1));
      return new Match(route, List.of(values));
    }

    String parameter(String name) {
      int index = route.parameterNames().indexOf(name);
      if (index < 0) {
        throw new IllegalArgumentException(route.template() + " has no parameter " + name);
      }
      return values.get(index);
    }
  }

  public Routes get(String template, Action action, Handler handler) {
    return add(HttpMethod.GET, template, action, false, handler);
  }

  public Routes put(String template, Action action, Handler handler) {
    return add(HttpMethod.PUT, template, action, false, handler);
  }

  public Routes post(String template, Action action, Handler handler) {
    return add(HttpMethod.POST, template, action, false, handler);
  }

  public Routes patch(String template, Action action, Handler handler) {
    return add(HttpMethod.PATCH, template, action, false, handler);
  }

  public Routes delete(String template, Action action, Handler handler) {
    return add(HttpMethod.DELETE, template, action, false, handler);
  }

  /** Adds a route that ignores credentials and has no permissions, such as a login. */
  public Routes unauthenticated(
      HttpMethod method, String template, Action action, Handler handler) {
    return add(method, template, action, true, handler);
  }

  private Routes add(
      HttpMethod method, String template, Action action, boolean isPublic, Handler handler) {
    StringBuilder regex = new StringBuilder();
    List<String> names = new ArrayList<>();
    for (Matcher token = TOKEN.matcher(template); token.find(); ) {
      if (token.group(2) == null) {
        regex.append(Pattern.quote(token.group()));
      } else {
        regex.append(token.group(1).isEmpty() ? "([^/]+)" : "(.*)");
        names.add(token.group(2));
      }
    }
    Pattern pattern = Pattern.compile(regex + "/?", Pattern.DOTALL);
    String literalPrefix = template.split("\\{", 2)[0];
    routes.add(
        new Route(method, template, literalPrefix, pattern, names, action, isPublic, handler));
    return this;
  }

  /** Returns the first matching route, or fails with a 404 or 405 error. */
  Match match(HttpMethod method, String path) {
    HttpMethod wanted = method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method;
    Set<String> allowed = new TreeSet<>();
    for (Route route : routes) {
      if (!path.startsWith(route.literalPrefix())) {
        continue;
      }
      Matcher matcher = route.pattern().matcher(path);
      if (matcher.matches()) {
        if (route.method().equals(wanted)) {
          return Match.of(route, matcher);
        }
        allowed.add(route.method().name());
      }
    }
    throw allowed.isEmpty()
        ? unsupported()
        : new MusterException(
                ErrorCode.METHOD_NOT_ALLOWED, "This endpoint does not support the request method.")
            .header("Allow", String.join(", ", allowed));
  }

  static MusterException unsupported() {
    return new MusterException(ErrorCode.NOT_FOUND, "Muster does not implement this endpoint.");
  }

  int size() {
    return routes.size();
  }
}
