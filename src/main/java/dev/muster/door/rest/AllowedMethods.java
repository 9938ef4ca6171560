package dev.muster.door.rest;

import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which methods the resource at a path has, as the resources' annotations say. The framework does
 * not tell with its 405, and takes a wrong method on a path that ends in a hierarchical name for a
 * resource that does not exist.
 */
final class AllowedMethods {
  /** All of this door's; a test sees to it. */
  static final List<Class<?>> RESOURCES =
      List.of(
          AccessResource.class,
          ActsResource.class,
          AllChangeRequestsResource.class,
          AllRolloutsResource.class,
          AllServicesResource.class,
          ApplicationsResource.class,
          AuditResource.class,
          BarriersResource.class,
          BulkResource.class,
          ChangeRequestResource.class,
          ChangeRequestsResource.class,
          ChangesResource.class,
          ClientsResource.class,
          ClusterNodesResource.class,
          ClusterResource.class,
          ConfigItemResource.class,
          ConfigPatchResource.class,
          ConfigsResource.class,
          CountersResource.class,
          DiffResource.class,
          DoubleBarriersResource.class,
          DrainResource.class,
          EffectiveResource.class,
          ElectionsResource.class,
          GroupsResource.class,
          HistoriesResource.class,
          HistoryResource.class,
          HostsResource.class,
          InstanceResource.class,
          InstancesResource.class,
          KeysResource.class,
          LeaseResource.class,
          ListenersResource.class,
          LocksResource.class,
          MetadataResource.class,
          NamespacesResource.class,
          PasswordResource.class,
          PingResource.class,
          PollResource.class,
          PrometheusResource.class,
          PropertiesResource.class,
          ProtectionResource.class,
          QueuesResource.class,
          ReportsResource.class,
          RolesResource.class,
          RolloutResource.class,
          RolloutsResource.class,
          SchemaResource.class,
          SchemasResource.class,
          SemaphoresResource.class,
          ServiceResource.class,
          ServicesResource.class,
          SessionStreamResource.class,
          SessionsResource.class,
          SubscribersResource.class,
          TokensResource.class,
          TransferResource.class,
          TreeResource.class,
          UsersResource.class,
          ZonesResource.class);

  private static final Pattern VARIABLE = Pattern.compile("\\{[^:}]+(?::([^}]+))?}");

  private static final List<Route> ROUTES = routes();

  private AllowedMethods() {}

  /**
   * @param fenced those of the methods that look at fences
   */
  private record Route(Pattern path, SortedSet<String> methods, Set<String> fenced) {
    boolean isAt(String requested) {
      return path.matcher(requested).matches();
    }
  }

  /** In the order of the alphabet; empty if there is no such resource. */
  static Set<String> at(String path) {
    Route route = find(path);
    return route == null ? Set.of() : route.methods;
  }

  /** Whether a request looks at the fences that it carries. */
  static boolean takeFences(String path, String method) {
    Route route = find(path);
    return route != null && route.fenced.contains(method);
  }

  private static @Nullable Route find(String path) {
    for (Route route : ROUTES) {
      if (route.isAt(path) || route.isAt(path + "/")) { // a last variable may be empty
        return route;
      }
    }
    return null;
  }

  private static List<Route> routes() {
    Map<String, SortedSet<String>> byPath = new LinkedHashMap<>();
    Map<String, Set<String>> fenced = new HashMap<>();
    for (Class<?> resource : RESOURCES) {
      String base = resource.getAnnotation(Path.class).value();
      for (Method method : resource.getDeclaredMethods()) {
        for (Annotation annotation : method.getAnnotations()) {
          HttpMethod http = annotation.annotationType().getAnnotation(HttpMethod.class);
          if (http != null) {
            Path below = method.getAnnotation(Path.class);
            String regex = regex(join(base, below));
            SortedSet<String> methods = byPath.computeIfAbsent(regex, path -> new TreeSet<>());
            if (method.isAnnotationPresent(Fenced.class)) {
              fenced.computeIfAbsent(regex, path -> new HashSet<>()).add(http.value());
            }
            methods.add(http.value());
            methods.add("OPTIONS");
            if (http.value().equals("GET")) {
              methods.add("HEAD");
            }
          }
        }
      }
    }
    List<Route> routes = new ArrayList<>();
    byPath.forEach(
        (path, methods) ->
            routes.add(
                new Route(Pattern.compile(path), methods, fenced.getOrDefault(path, Set.of()))));
    return List.copyOf(routes);
  }

  private static String join(String base, @Nullable Path below) {
    if (below == null) {
      return base;
    }
    return below.value().startsWith("/") ? base + below.value() : base + "/" + below.value();
  }

  private static String regex(String template) {
    StringBuilder regex = new StringBuilder();
    Matcher variable = VARIABLE.matcher(template);
    int from = 0;
    while (variable.find()) {
      regex.append(Pattern.quote(template.substring(from, variable.start())));
      regex.append(variable.group(1) == null ? "[^/]+" : variable.group(1));
      from = variable.end();
    }
    return regex.append(Pattern.quote(template.substring(from))).toString();
  }
}
