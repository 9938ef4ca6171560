package dev.muster.protocol.http.adapter;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.PercentEncoding;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.subscription.ClientIdentity;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** A request to an adapter. Unlike the REST API, adapters ignore unknown parameters. */
public final class Exchange {
  private static final int PARAMETERS_MAX = 1_024;

  /** The beginnings of the user agents of interactive tools. */
  private static final List<String> TOOLS =
      List.of("Mozilla/", "curl/", "Wget/", "HTTPie/", "PostmanRuntime/");

  private final RoutingContext context;
  private final Routes.Match match;
  private final Map<String, List<String>> parameters = new TreeMap<>();
  private String namespace;

  Exchange(RoutingContext context, Routes.Match match, String namespace) {
    this.context = context;
    this.match = match;
    this.namespace = namespace;
    String query = context.request().query();
    if (query != null) {
      addParameters(query);
    }
  }

  public RoutingContext context() {
    return context;
  }

  public Call call() {
    return HttpCalls.call(context);
  }

  /** Returns the Muster namespace that the request addresses. */
  public String namespace() {
    return namespace;
  }

  /** Returns a path parameter, percent-decoded once. A plus sign stays a plus sign. */
  public String path(String name) {
    return PercentEncoding.decode(rawPath(name).replace("+", "%2B"), "path");
  }

  /** Returns a path parameter as it was sent. */
  public String rawPath(String name) {
    return match.parameter(name);
  }

  /** Returns every value of a query or {@linkplain #form form} parameter. */
  public List<String> parameters(String name) {
    return parameters.getOrDefault(name, List.of());
  }

  public Set<String> parameterNames() {
    return Collections.unmodifiableSet(parameters.keySet());
  }

  public boolean has(String parameter) {
    return parameters.containsKey(parameter);
  }

  /** Returns a parameter's first value, or the default if it is absent or empty. */
  public String parameter(String name, String defaultValue) {
    List<String> values = parameters(name);
    return values.isEmpty() || values.get(0).isEmpty() ? defaultValue : values.get(0);
  }

  /** Returns a parameter's first value, and fails if it is absent or empty. */
  public String required(String name) {
    String value = parameter(name, "");
    if (value.isEmpty()) {
      throw MusterException.invalidParameter(name, "is required");
    }
    return value;
  }

  public long number(String name, long defaultValue) {
    String value = parameter(name, "");
    try {
      return value.isEmpty() ? defaultValue : Long.parseLong(value);
    } catch (NumberFormatException malformed) {
      throw MusterException.invalidParameter(name, "must be an integer");
    }
  }

  /** Returns a header's first value, or an empty string. */
  public String header(String name) {
    return Objects.requireNonNullElse(context.request().getHeader(name), "");
  }

  public Uni<byte[]> body(int bytesMax) {
    return Bodies.bytes(context, bytesMax);
  }

  /** Reads a URL-encoded body and adds its fields to the parameters. */
  public Uni<Exchange> form(int bytesMax) {
    return body(bytesMax)
        .invoke(bytes -> addParameters(new String(bytes, StandardCharsets.ISO_8859_1)))
        .replaceWith(this);
  }

  /** Returns a fixed response that discloses no stored data, and therefore needs no permission. */
  public Uni<HttpResult> constant(HttpResult result) {
    return call()
        .perform(Action.BROWSE)
        .run(() -> Uni.createFrom().item(Versioned.of(result)))
        .map(Versioned::get);
  }

  public boolean isHead() {
    return context.request().method().equals(HttpMethod.HEAD);
  }

  /**
   * Names the client {@code app@host} and labels it with its {@code app} and the non-empty labels,
   * for rollouts and delivery tracking. Muster's own headers take precedence.
   */
  public void identify(String app, String host, Map<String, String> labels) {
    Caller caller = call().caller();
    Map<String, String> all = Map.of("app", app);
    if (!labels.isEmpty() || !caller.labels().isEmpty()) {
      all = new HashMap<>(labels);
      all.values().removeIf(String::isEmpty);
      all.put("app", app);
      all.putAll(caller.labels());
    }
    String name = Objects.requireNonNullElse(caller.clientId(), app.replace('/', '.') + "@" + host);
    call().fromClient(ClientIdentity.isName(name) ? name : null, all);
  }

  /**
   * Marks the client as a possible process of an application, which may be empty. Call it before
   * {@link #identify}. A browser or a command-line tool counts only if it names itself, because it
   * is usually an operator who is taking a look.
   */
  public void markProcess(String application) {
    Caller caller = call().caller();
    if (caller.clientId() != null || TOOLS.stream().noneMatch(caller.userAgent()::startsWith)) {
      call().fromProcessOf(application, caller.clientId() != null);
    }
  }

  Routes.Route route() {
    return match.route();
  }

  void selectNamespace(String selected) {
    namespace = NamespaceChecks.requireName(selected);
  }

  private void addParameters(String encoded) {
    String[] pairs = encoded.split("&", PARAMETERS_MAX + 1);
    if (pairs.length > PARAMETERS_MAX) {
      throw new MusterException(
          ErrorCode.INVALID_PARAMETER,
          "A request can have at most " + PARAMETERS_MAX + " parameters.");
    }
    for (String pair : pairs) {
      if (!pair.isEmpty()) {
        int equals = pair.indexOf('=');
        String name = equals < 0 ? pair : pair.substring(0, equals);
        String value = equals < 0 ? "" : pair.substring(equals + 1);
        parameters
            .computeIfAbsent(
                PercentEncoding.decode(name, "parameters"), first -> new ArrayList<>(1))
            .add(PercentEncoding.decode(value, "parameters"));
      }
    }
  }
}
