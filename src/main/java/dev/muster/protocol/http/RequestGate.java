package dev.muster.protocol.http;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Policy;
import dev.muster.service.RequestLimits;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.subscription.ClientIdentity;
import io.netty.util.AsciiString;
import io.quarkus.arc.All;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.quarkus.vertx.http.runtime.security.QuarkusHttpUser;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates and authenticates every HTTP request before it is routed. A request reaches a handler
 * only if its path is public or belongs to an {@link HttpProtocol}.
 */
@Singleton
public class RequestGate {
  /** The dashboard's files, and health, metrics and the API documentation. */
  private static final Pattern PUBLIC_PATHS =
      Pattern.compile("/(index\\.html|favicon\\.svg|assets/.*|q/.*)?");

  /** The key under which Quarkus looks up the {@code uri} tag of its request metrics. */
  private static final String URI_TEMPLATE = "UrlPathTemplate";

  /**
   * Keeps other sites from loading a response as a script, style sheet or image. Browsers do not
   * apply it to CORS requests.
   */
  private static final AsciiString RESOURCE_POLICY =
      AsciiString.cached("Cross-Origin-Resource-Policy");

  private static final AsciiString SAME_ORIGIN = AsciiString.cached("same-origin");

  /** Runs before all of Quarkus' own routes. */
  private static final int PRIORITY = 1_000_000;

  /** A filter with this priority runs right after Quarkus' authentication filter. */
  private static final int QUARKUS_AUTHENTICATION_PRIORITY = 200;

  private final List<HttpProtocol> protocols;
  private final AuthenticationMode authenticationMode;
  private final Policy policy;
  private final TrustedProxies proxies;
  private final ReplicaStatus replica;

  RequestGate(
      @All List<HttpProtocol> protocols,
      AuthenticationMode authenticationMode,
      Policy policy,
      TrustedProxies proxies,
      ReplicaStatus replica) {
    this.protocols =
        protocols.stream().sorted(Comparator.comparing(HttpProtocol::basePath).reversed()).toList();
    this.authenticationMode = authenticationMode;
    this.policy = policy;
    this.proxies = proxies;
    this.replica = replica;
  }

  void register(@Observes Filters filters) {
    filters.register(this::filter, PRIORITY);
    filters.register(RequestGate::dropAuthFailureHandler, QUARKUS_AUTHENTICATION_PRIORITY);
  }

  void handleFailures(@Observes Router router) {
    router.errorHandler(
        400, context -> reject(context, RequestChecks.malformedRequestError(context.request())));
    router.route().order(-PRIORITY).failureHandler(this::routingFailed);
  }

  /** Returns whether the request's protocol serves it without a router. */
  boolean isDirect(HttpServerRequest request) {
    HttpProtocol protocol = request.uri().startsWith("/") ? ownerOf(request.path()) : null;
    return protocol != null && protocol.isDirect(request);
  }

  /** Rejects a request, or passes it to its protocol or to the router's next handler. */
  void filter(RoutingContext context) {
    HttpServerRequest request = context.request();
    if (HttpResultWriter.isClosing(request)) {
      return; // After a framing error, this may be leftover bytes of the rejected body.
    }
    context.response().putHeader(RESOURCE_POLICY, SAME_ORIGIN);
    try {
      RequestChecks.checkFraming(request);
    } catch (MusterException error) {
      countAsRejected();
      HttpResultWriter.writeAndClose(context, encode(context, error));
      return;
    }
    try {
      route(context);
    } catch (MusterException error) {
      reject(context, error);
    }
  }

  /**
   * Removes Quarkus' handler for authentication failures, which this class reports itself. With it,
   * Quarkus REST rebuilds its routing table on every request, adding 10% to a read's cost.
   */
  private static void dropAuthFailureHandler(RoutingContext context) {
    context.remove(QuarkusHttpUser.AUTH_FAILURE_HANDLER);
    context.next();
  }

  private void route(RoutingContext context) {
    HttpServerRequest request = context.request();
    RequestChecks.checkTarget(request);
    Headers.checkAccept(request);
    HttpProtocol protocol = protocolOf(context);
    Bodies.checkDeclaredLength(
        request, protocol == null ? RequestLimits.BODY_BYTES_MAX : protocol.bodyBytesMax(request));
    String path = normalizedPath(context);
    if (protocol != null && protocol.owns(path)) {
      admit(context, protocol);
    } else if (protocol != null || path.isEmpty()) {
      throw RequestChecks.malformedRequestError(request);
    } else if (isPublic(request, path)) {
      if (path.startsWith(DashboardAssets.PATH)) {
        tagMetrics("/assets");
      } else if (path.startsWith("/q/health")) {
        AcceptGates.INSTANCE.recordProbe(HttpCalls.peerAddress(context));
      }
      context.next();
    } else {
      throw RequestChecks.notFound();
    }
  }

  private void admit(RoutingContext context, HttpProtocol protocol) {
    if (protocol.hasClusterHeaders()) {
      // These describe the moment of the response, which a long poll writes much later.
      context.addHeadersEndHandler(writing -> {
        ClusterHeaders.addToResponse(context, replica);
        CacheHeaders.addTo(context.response().headers());
      });
    }
    Forwarding forwarding =
        proxies.resolve(HttpCalls.peerAddress(context), context.request().headers());
    if (forwarding != null) {
      forwarding.attachTo(context);
    }
    Address subject = protocol.subject(context);
    Call call = HttpCalls.begin(policy, context);
    if (subject != null) {
      call.withAuditSubject(subject);
    }
    if (Cookies.session(context) != null) {
      call.fromBrowser();
    }
    if (authenticationMode == AuthenticationMode.THIS_MACHINE) {
      Origins.requireLocalHost(context.request());
    }
    Origins.requireSameOrigin(context);
    credentials(context, protocol)
        .subscribe()
        .with(
            credentials -> {
              try {
                if (protocol.hasClusterHeaders()) {
                  // Comes first, because the caller's credentials may be the other cluster's too.
                  ClusterHeaders.requireThisCluster(context, replica);
                }
                call.authenticate(credentials);
                // A route replaces this tag. Without one, as for OPTIONS, it would be the raw path.
                tagMetrics("/other");
                protocol.dispatch(context);
              } catch (RuntimeException failure) {
                reject(context, failure);
              }
            },
            failure -> reject(context, failure));
  }

  /** A node without state would deny valid credentials, and report that nothing exists. */
  private Uni<Supplier<Identity>> credentials(RoutingContext context, HttpProtocol protocol) {
    return replica.hasState() || !protocol.needsState(normalizedPath(context))
        ? protocol.credentials(context)
        : replica.awaitState().chain(() -> protocol.credentials(context));
  }

  private static boolean isPublic(HttpServerRequest request, String path) {
    // In development mode, Vite serves the dashboard's sources from arbitrary paths.
    return PUBLIC_PATHS.matcher(path).matches()
        || (LaunchMode.current() == LaunchMode.DEVELOPMENT && request.method() == HttpMethod.GET);
  }

  /** Finds the protocol by the path as it will be routed, or else as it was sent. */
  private @Nullable HttpProtocol protocolOf(RoutingContext context) {
    HttpProtocol protocol = ownerOf(normalizedPath(context));
    return protocol != null ? protocol : ownerOf(String.valueOf(context.request().path()));
  }

  private @Nullable HttpProtocol ownerOf(String path) {
    for (HttpProtocol protocol : protocols) {
      if (protocol.owns(path)) {
        return protocol;
      }
    }
    return null;
  }

  /** Returns the path that the router matches, or an empty string if it is malformed. */
  private static String normalizedPath(RoutingContext context) {
    try {
      return context.normalizedPath();
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  /** Adds an error body where the router would send only a status. */
  private void routingFailed(RoutingContext context) {
    MusterException error = context.response().headWritten() ? null : routingError(context);
    if (error == null) {
      context.next();
    } else {
      reject(context, error);
    }
  }

  private @Nullable MusterException routingError(RoutingContext context) {
    HttpServerRequest request = context.request();
    try {
      RequestChecks.checkTarget(request);
    } catch (MusterException error) {
      return error;
    }
    HttpProtocol protocol = protocolOf(context);
    return switch (context.statusCode()) {
      case 400 -> RequestChecks.malformedRequestError(request);
      case 404, 405 -> protocol == null ? RequestChecks.notFound() : protocol.unmatched(request);
      case 413 -> new MusterException(ErrorCode.BODY_TOO_LARGE, "The request body is too large.");
      default -> null;
    };
  }

  private void reject(RoutingContext context, Throwable failure) {
    countAsRejected();
    Call call = HttpCalls.find(context);
    String client = context.request().getHeader(ClientHeaders.NAME);
    if (call != null && client != null && ClientIdentity.isName(client)) {
      call.fromClient(client, Map.of()); // A process whose token has expired is still running.
    }
    HttpResultWriter.write(context, encode(context, Errors.of(failure)));
  }

  private HttpResult encode(RoutingContext context, MusterException error) {
    HttpProtocol protocol = protocolOf(context);
    return protocol == null ? ProblemDetails.result(error) : protocol.reject(context, error);
  }

  /**
   * Gives all rejected requests one metrics tag, so that arbitrary paths cannot use up the tag
   * limit.
   */
  private static void countAsRejected() {
    tagMetrics("/refused");
  }

  /** Sets the {@code uri} tag of the current request's metrics. */
  public static void tagMetrics(String template) {
    Context current = Vertx.currentContext();
    if (current != null) {
      current.putLocal(URI_TEMPLATE, template);
    }
  }
}
