package dev.muster.protocol.rest.binding;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Errors;
import dev.muster.service.watch.Read;
import dev.muster.store.memory.Heap;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.ws.rs.BeanParam;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/**
 * Binds the paths in a batch poll to the reads of the {@link Watchable} endpoints. A watch
 * therefore has the same validation, permissions and response as a GET of its path.
 */
@Singleton
public class WatchableEndpoints {
  private static final String BASE = "/api/v1/";

  /** Bounds the cached targets by the length of their text, to a few megabytes of heap. */
  private static final int CACHED_CHARS_MAX = 256 << 10;

  private final Endpoints endpoints;
  private final List<Route> routes = new ArrayList<>();

  /** Many clients repeat the same targets with every poll. */
  private final Cache<String, Target> targets =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(Heap.scaled(CACHED_CHARS_MAX))
          .weigher((String text, Target target) -> text.length())
          .build();

  /**
   * A path and query that are bound to the immutable arguments of a resource method.
   *
   * @param reads its read for each kind of {@code Prefer} header, once a poll has needed it
   */
  private record Target(
      Route route,
      List<@Nullable Object> arguments,
      CurrentRequest.Entry entry,
      boolean setsConsistency,
      Map<Preference, Read<byte[]>> reads) {}

  private enum Preference {
    NONE,
    MINIMAL,
    OTHER;

    static Preference of(RoutingContext context) {
      if (Headers.prefersMinimal(context)) {
        return MINIMAL;
      }
      return context.request().headers().contains("Prefer") ? OTHER : NONE;
    }
  }

  WatchableEndpoints(Endpoints endpoints, @Any Instance<Object> beans) {
    this.endpoints = endpoints;
    for (Endpoint endpoint : endpoints.all()) {
      Class<?> resource = endpoint.method().getDeclaringClass();
      for (Method method : resource.getDeclaredMethods()) {
        Watchable watchable = method.getAnnotation(Watchable.class);
        if (watchable != null && watchable.value().equals(endpoint.method().getName())) {
          routes.add(new Route(endpoint, beans.select(resource).get(), method));
        }
      }
    }
  }

  /**
   * Returns the function that gives the read of a request's watch, and throws if the watch is
   * invalid. It takes the percent-encoded path below {@code /api/v1/}, with the query.
   */
  public Function<String, Read<byte[]>> reads(RoutingContext context) {
    Preference preference = Preference.of(context);
    return text -> read(context, preference, text);
  }

  private Read<byte[]> read(RoutingContext context, Preference preference, String text) {
    Target target = targets.get(text, this::bind);
    if (target.setsConsistency) {
      throw MusterException.invalidParameter(Query.CONSISTENCY, "belongs in the poll's own URL");
    }
    return target.reads.computeIfAbsent(
        preference,
        first ->
            CurrentRequest.during(
                context, target.entry, () -> target.route.read(target.arguments)));
  }

  /**
   * Serves a whole GET request, within {@link RequestBinder#invoke}. Throws if its URI is invalid.
   */
  public Uni<HttpResult> get(String uri) {
    Target target = targets.get(uri.substring(BASE.length()), this::bind);
    return target.route.invoke(target.arguments);
  }

  private Target bind(String target) {
    int mark = target.indexOf('?');
    RequestPath path = endpoints.parse(BASE + (mark < 0 ? target : target.substring(0, mark)));
    String rawQuery = mark < 0 ? null : target.substring(mark + 1);
    for (Route route : routes) {
      if (route.matches(path.segments())) {
        Query query = Query.parse(rawQuery, route.endpoint.query().keySet());

        return new Target(
            route,
            values(route.arguments, path, query),
            new CurrentRequest.Entry(
                PollParams.normalize(rawQuery), PageParams.listId(path, query)),
            query.text(Query.CONSISTENCY) != null,
            new ConcurrentHashMap<>(2));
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
    @Nullable Object of(RequestPath path, Query query);
  }

  private static List<@Nullable Object> values(
      List<Argument> arguments, RequestPath path, Query query) {
    return arguments.stream().<@Nullable Object>map(argument -> argument.of(path, query)).toList();
  }

  private static MusterException failure(ReflectiveOperationException e) {
    return Errors.of(
        e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e);
  }

  private static final class Route {
    private final Endpoint endpoint;
    private final Object resource;
    private final Method watchable;

    /** The segments of the path template. Only the last one may stand for several. */
    private final List<String> template;

    private final boolean isOpenEnded;
    private final List<Argument> arguments = new ArrayList<>();

    Route(Endpoint endpoint, Object resource, Method watchable) {
      watchable.setAccessible(true);
      this.watchable = watchable;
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
    Read<byte[]> read(List<@Nullable Object> values) {
      List<String> names =
          Stream.of(endpoint.method().getParameters()).map(Parameter::getName).toList();
      for (Object value : values) {
        if (value instanceof StreamParams stream) {
          var _ = stream.isRequested(); // Rejects the parameters of a stream.
        }
      }
      Object[] own =
          Stream.of(watchable.getParameters())
              .map(each -> values.get(names.indexOf(each.getName())))
              .toArray();
      try {
        return (Read<byte[]>) watchable.invoke(resource, own);
      } catch (ReflectiveOperationException e) {
        throw failure(e);
      }
    }

    @SuppressWarnings("unchecked") // All watchable endpoints have this type.
    Uni<HttpResult> invoke(List<@Nullable Object> values) {
      try {
        return (Uni<HttpResult>) endpoint.method().invoke(resource, values.toArray());
      } catch (ReflectiveOperationException e) {
        throw failure(e);
      }
    }

    private Argument argument(AnnotatedElement declaration, String name, Class<?> type) {
      RestQuery named = declaration.getAnnotation(RestQuery.class);
      if (named != null) {
        String key = named.value().isEmpty() ? name : named.value();
        QueryParameter parameter = QueryParameter.of(declaration, type);
        return (path, query) -> parameter.value(query, key);
      }
      return declaration.isAnnotationPresent(BeanParam.class) ? bean(type) : pathVariable(name);
    }

    private Argument pathVariable(String name) {
      int index = Objects.checkIndex(template.indexOf("{" + name + "}"), template.size());
      return (path, query) -> {
        List<String> segments = path.segments();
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
        return (path, query) -> create(constructor, values(components, path, query));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(record.getName(), e);
      }
    }

    private static Object create(Constructor<?> constructor, List<@Nullable Object> values) {
      try {
        return constructor.newInstance(values.toArray());
      } catch (ReflectiveOperationException e) {
        throw failure(e);
      }
    }
  }
}
