package dev.muster.protocol.rest;

import dev.muster.access.Address;
import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a request needs, by its method and path: all of this door's rules. Some requests name more
 * than one thing; those that do in their body are looked at again by {@code Authenticator.demand}.
 */
public final class AccessRules {
  public static final String NAMESPACES = TreeAddresses.NAMESPACES;
  static final String CONFIGS = TreeAddresses.CONFIGS;
  static final String SERVICES = TreeAddresses.SERVICES;

  private static final String KEY = AccessRules.class.getName();

  /** For every identity, whatever it may do. */
  private static final List<Need> NOTHING = List.of();

  /** For whoever may do anything at all: the rest is guarded by secrets, or looked at later. */
  private static final List<Need> ANYTHING = List.of(new Need(null, Address.ALL));

  private static final int TOP = 2;
  private static final int NAMESPACE = 3;
  private static final int KIND = 4;
  private static final int NAME = 5;

  private AccessRules() {}

  /**
   * Something to be allowed.
   *
   * @param verb null for any, there or somewhere below
   */
  public record Need(@Nullable Verb verb, Address on) {}

  /** What a request needs, as {@link #of(HttpMethod, RequestPath, String)}; found out once. */
  public static @Nullable List<Need> of(RoutingContext context, RequestPath path) {
    List<Need> needs = context.get(KEY);
    if (needs == null) {
      HttpServerRequest request = context.request();
      needs = of(request.method(), path, request.query());
      context.put(KEY, needs);
    }
    return needs;
  }

  /** What the request needs, all of it; null if there is no rule, and so nobody who may. */
  static @Nullable List<Need> of(HttpMethod method, RequestPath path, @Nullable String query) {
    boolean reads = method == HttpMethod.GET || method == HttpMethod.HEAD;
    List<String> segments = path.segments();
    if (segments.size() <= TOP) {
      return null;
    }
    if (path.from(TOP).equals("cluster/backup")) {
      return one(Verb.ADMIN, Address.ALL);
    }
    String top = segments.get(TOP);
    return switch (top) {
      case NAMESPACES ->
          switch (segments.size()) {
            case NAMESPACE -> ANYTHING; // the list has those of which one may do something
            case KIND -> reads ? somewhere(own(segments)) : one(Verb.ADMIN, own(segments));
            default -> inNamespace(query, segments, reads);
          };
      case "tree" -> tree(segments.subList(TOP + 1, segments.size()), reads, query);
      case SERVICES, "changes", "prometheus" -> one(Verb.READ, chosen(query, top));
      case "change-requests", "rollouts" -> one(Verb.READ, Address.of(NAMESPACES));
      case "poll", "ping" -> ANYTHING;
      case "sessions" -> // guarded by their secrets
          reads && !segments.get(segments.size() - 1).equals("stream")
              ? one(Verb.READ, Address.of(top))
              : ANYTHING;
      case "clients", "cluster", "hosts", "zones" ->
          one(reads ? Verb.READ : Verb.ADMIN, Address.of(top));
      case "audit" -> one(Verb.ADMIN, Address.of(top));
      case "access" -> access(segments, query);
      default -> null;
    };
  }

  /** Whoever is known may know what they may do, and change their own password. */
  private static List<Need> access(List<String> segments, @Nullable String query) {
    boolean ofOneself =
        segments.size() == TOP + 2
            && switch (segments.get(TOP + 1)) {
              case "me", "session", "sign-on", "password" -> true;
              case "can" ->
                  Query.peek(query, "token", "").isEmpty()
                      && Query.peek(query, "user", "").isEmpty();
              default -> false;
            };
    return ofOneself ? NOTHING : one(Verb.ADMIN, Address.of("access"));
  }

  private static @Nullable List<Need> inNamespace(
      @Nullable String query, List<String> segments, boolean reads) {
    String kind = segments.get(KIND);
    return switch (kind) {
      case "schemas" -> // what they refuse tells what there is
          reads ? one(Verb.READ, item(query, segments)) : publishSeeing(item(query, segments));
      case CONFIGS, "metadata", "properties", "history", "rollouts" ->
          one(reads ? Verb.READ : Verb.PUBLISH, item(query, segments));
      case "change-requests" -> changeRequest(segments, reads, query);
      case "diff", "listeners", "reports" -> one(Verb.READ, item(query, segments));
      // A read is checked again for each layer.
      case "effective" ->
          reads ? somewhere(own(segments, CONFIGS)) : one(Verb.READ, own(segments, CONFIGS));
      // They are made of many items.
      case "applications", "keys", "export" -> one(Verb.READ, own(segments, CONFIGS));
      // They tell how what there is differs.
      case "import" -> publishSeeing(own(segments, CONFIGS));
      case "copy" -> {
        List<Need> needs = new ArrayList<>(publishSeeing(own(segments, CONFIGS)));
        String source = Query.peek(query, "from", "");
        needs.add(new Need(Verb.READ, Address.of(NAMESPACES, source, CONFIGS)));
        yield needs;
      }
      case "restore" -> one(Verb.ADMIN, Address.ALL);
      case "instances" -> one(Verb.REGISTER, own(segments, SERVICES));
      case SERVICES -> service(segments, reads);
      case "locks",
          "elections",
          "semaphores",
          "counters",
          "barriers",
          "double-barriers",
          "groups",
          "queues" ->
          coordination(query, segments, reads);
      default -> null;
    };
  }

  /** Of one, each item that it changes is looked at. */
  private static List<Need> changeRequest(
      List<String> segments, boolean reads, @Nullable String query) {
    Address configs = own(segments, CONFIGS);
    if (reads && segments.size() == NAME) {
      return one(Verb.READ, configs);
    }
    boolean forced = AuditRules.isOn(query, "force");
    return forced ? one(Verb.ADMIN, own(segments)) : somewhere(configs);
  }

  private static List<Need> service(List<String> segments, boolean reads) {
    Address service = own(segments, segments.subList(KIND, Math.min(segments.size(), NAME + 1)));
    String part = segments.size() > NAME + 1 ? segments.get(NAME + 1) : "";
    boolean lease = // of an instance; its GET keeps it
        segments.size() == NAME + 4 && segments.get(NAME + 3).equals("lease");
    if (part.equals("subscribers")) {
      return one(Verb.READ, service);
    }
    if (reads && !lease) {
      return one(Verb.READ, service);
    }
    return one(part.equals("instances") ? Verb.REGISTER : Verb.WRITE, service);
  }

  private static List<Need> coordination(
      @Nullable String query, List<String> segments, boolean reads) {
    if (segments.size() == NAME) {
      return one(reads ? Verb.READ : Verb.LOCK, own(segments, segments.get(KIND)));
    }
    boolean forced = !Query.peek(query, "force", "false").equals("false");
    Verb verb = reads ? Verb.READ : forced ? Verb.ADMIN : Verb.LOCK;
    List<Need> needs = new ArrayList<>();
    for (String name : segments.get(NAME).split(",", -1)) { // locks are taken together
      needs.add(new Need(verb, own(segments, List.of(segments.get(KIND), name))));
    }
    return needs;
  }

  private static List<Need> tree(List<String> path, boolean reads, @Nullable String query) {
    if (path.isEmpty() && reads && !Query.peek(query, "recursive", "false").equals("false")) {
      return ANYTHING; // events, of which each tells what it needs: see ofEvent
    }
    if (!path.isEmpty() && path.get(0).equals("muster")) { // tokens, roles and the audit trail too
      return one(Verb.ADMIN, Address.ALL);
    }
    return one(reads ? Verb.READ : Verb.WRITE, TreeAddresses.of(path));
  }

  private static List<Need> one(Verb verb, Address on) {
    return List.of(new Need(verb, on));
  }

  private static List<Need> publishSeeing(Address on) {
    return List.of(new Need(Verb.PUBLISH, on), new Need(Verb.READ, on));
  }

  private static List<Need> somewhere(Address on) {
    return List.of(new Need(null, on));
  }

  /** The namespace of a request. */
  private static Address own(List<String> segments) {
    return Address.of(NAMESPACES, segments.get(NAMESPACE));
  }

  private static Address own(List<String> segments, String kind) {
    return own(segments, List.of(kind));
  }

  private static Address own(List<String> segments, List<String> below) {
    List<String> address = new ArrayList<>(below.size() + 2);
    address.add(NAMESPACES);
    address.add(segments.get(NAMESPACE));
    address.addAll(below);
    return new Address(address);
  }

  /** Returns the address of an item, whose name need not be valid. */
  public static Address item(String namespace, String name) {
    List<String> address = new ArrayList<>(List.of(NAMESPACES, namespace, CONFIGS));
    address.addAll(List.of(name.split("/", -1)));
    return new Address(address);
  }

  /** Of a list, what all in it have in common: {@code ?prefix=web/ap} is all of {@code web}. */
  private static Address item(@Nullable String query, List<String> segments) {
    List<String> below = new ArrayList<>();
    below.add(CONFIGS);
    if (segments.size() > NAME) {
      below.addAll(segments.subList(NAME, segments.size()));
    } else {
      String prefix = Query.peek(query, "prefix", "");
      int end = prefix.lastIndexOf('/');
      if (end > 0) {
        below.addAll(List.of(prefix.substring(0, end).split("/", -1)));
      }
    }
    return own(segments, below);
  }

  /** Of a list over all namespaces, the one that was chosen. */
  private static Address chosen(@Nullable String query, String top) {
    String namespace = Query.peek(query, "namespace", "");
    if (namespace.isEmpty()) {
      return Address.of(NAMESPACES);
    }
    String service = Query.peek(query, "service", "");
    if (top.equals("changes")) {
      return Address.of(NAMESPACES, namespace, CONFIGS);
    }
    return service.isEmpty()
        ? Address.of(NAMESPACES, namespace, SERVICES)
        : Address.of(NAMESPACES, namespace, SERVICES, service);
  }
}
// LEGACY
