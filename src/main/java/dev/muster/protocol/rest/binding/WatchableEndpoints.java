package dev.muster.protocol.rest.binding;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.ws.rs.BeanParam;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/**
 * Calls the {@link Watchable} resource methods for the watches of a batch poll. A watch therefore
 * has the same validation, permissions and response as a GET of its path.
 */
@Singleton
public class WatchableEndpoints {
  private static final String BASE = "/api/v1/";

  private final Endpoints endpoints;
  private final List<Route> routes;

  WatchableEndpoints(Endpoints endpoints, @Any Instance<Object> beans) {
    this.endpoints = endpoints;
    this.routes =
        endpoints.all().stream()
            .filter(endpoint -> endpoint.method().isAnnotationPresent(Watchable.class))
            .map(
                endpoint ->
                    new Route(endpoint, beans.select(endpoint.method().getDeclaringClass()).get()))
            .toList();
  }

  /**
   * Starts one read with the headers of the enclosing request.
   *
   * @param target the percent-encoded path below {@code /api/v1/}, with the query
   * @param etag stands for {@code If-None-Match}
   * @throws MusterException if the target is invalid
   */
  public Uni<HttpResult> get(
      RoutingContext context, Call call, String target, @Nullable Long etag) {
    int mark = target.indexOf('?');
    RequestPath path = endpoints.parse(BASE + (mark < 0 ? target : target.substring(0, mark)));
    String rawQuery = mark < 0 ? null : target.substring(mark + 1);
    for (Route route : routes) {
      if (route.matches(path.segments())) {
        Query query = Query.parse(rawQuery, route.endpoint.query().keySet());
        var entry =
            new CurrentRequest.Entry(
                call, path, query, rawQuery, etag == null ? List.of() : List.of(etag));
        return CurrentRequest.during(context, entry, () -> route.invoke(entry));
      }
    }
    throw MusterException.invalidField(
        "path",
        routes.stream()
            .map(route -> route.endpoint.template().substring(BASE.length()).replace(":.+", ""))
            .sorted()
            .collect(Collectors.joining(", ", "must be one of: ", "")));
  }

  /** Computes the value of a method parameter or of a component of a parameter bean. */
  @FunctionalInterface
  private interface Argument {
    @Nullable Object of(CurrentRequest.Entry entry) throws ReflectiveOperationException;
  }

  private static final class Route {
    private final Endpoint endpoint;
    private final Object resource;

    /** The segments of the path template. Only the last one may stand for several. */
    private final List<String> template;

    private final boolean isOpenEnded;
    private final List<Argument> arguments = new ArrayList<>();

    Route(Endpoint endpoint, Object resource) {
      this.endpoint = endpoint;
      this.resource = resource;
      this.isOpenEnded = endpoint.template().endsWith(":.+}");
      this.template = List.of(endpoint.template().replace(":.+", "").substring(1).split("/", -1));
      for (Parameter parameter : endpoint.method().getParameters()) {
        arguments.add(argument(parameter, parameter.getName(), parameter.getType()));
      }
    }

    boolean matches(List<String> segments) {
      boolean matches =
          isOpenEnded ? segments.size() >= template.size() : segments.size() == template.size();
      for (int i = 0; matches && i < template.size(); i++) {
        matches = template.get(i).startsWith("{") || template.get(i).equals(segments.get(i));
      }
      return matches;
    }

    @SuppressWarnings("unchecked") // Required by Watchable.
    Uni<HttpResult> invoke(CurrentRequest.Entry entry) {
      try {
        return (Uni<HttpResult>) endpoint.method().invoke(resource, values(arguments, entry));
      } catch (ReflectiveOperationException e) {
        throw Errors.of(
            e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e);
      }
    }

    private static @Nullable Object[] values(List<Argument> arguments, CurrentRequest.Entry entry)
        throws ReflectiveOperationException {
      @Nullable Object[] values = new Object[arguments.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments.get(i).of(entry);
      }
      return values;
    }

    private Argument argument(AnnotatedElement declaration, String name, Class<?> type) {
      RestQuery named = declaration.getAnnotation(RestQuery.class);
      if (named != null) {
        String key = named.value().isEmpty() ? name : named.value();
        QueryParameter parameter = QueryParameter.of(declaration, type);
        return entry -> parameter.value(entry.query(), key);
      }
      return declaration.isAnnotationPresent(BeanParam.class) ? bean(type) : pathVariable(name);
    }

    private Argument pathVariable(String name) {
      int index = Objects.checkIndex(template.indexOf("{" + name + "}"), template.size());
      return entry -> {
        List<String> segments = entry.path().segments();
        return index < template.size() - 1
            ? segments.get(index)
            : String.join("/", segments.subList(index, segments.size()));
      };
    }

    private Argument bean(Class<?> record) {
      List<Argument> components = new ArrayList<>();
      List<Class<?>> types = new ArrayList<>();
      try {
        for (RecordComponent component : record.getRecordComponents()) {
          String name = component.getName();
          components.add(argument(record.getDeclaredField(name), name, component.getType()));
          types.add(component.getType());
        }
        Constructor<?> constructor = record.getConstructor(types.toArray(Class<?>[]::new));
        return entry -> constructor.newInstance(values(components, entry));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(record.getName(), e);
      }
    }
  }
}
