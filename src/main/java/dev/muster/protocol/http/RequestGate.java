package dev.muster.protocol.http;

import dev.muster.access.Address;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.Legacy;
import dev.muster.protocol.rest.Recorder;
import dev.muster.protocol.rest.Throttle;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.protocol.rest.config.transfer.TransferResource;
import dev.muster.service.ErrorCode;
import dev.muster.service.Errors;
import dev.muster.service.Policy;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks at every request before the framework routes it: refuses an Accept that the framework would
 * fail over, and bodies of an ambiguous length. Of those for the API, it refuses malformed paths,
 * which the framework would tidy up and answer as if they were others, bodies that say they are too
 * large, who may not, and who asks for too much.
 */
@ApplicationScoped
public class RequestGate {
  static final String BASE = "/api/";

  /** Where Quarkus' metrics look for what a request is counted under. */
  private static final String URI_TEMPLATE = "UrlPathTemplate";

  /** Before all of Quarkus' own routes. */
  private static final int PRIORITY = 1_000_000;

  private final Authenticator admission;
  private final SingleSignOn signOn;
  private final Throttle throttle;
  private final Recorder recorder;
  private final Endpoints endpoints;
  private final Policy policy;

  RequestGate(
      Authenticator admission,
      SingleSignOn signOn,
      Throttle throttle,
      Recorder recorder,
      Endpoints endpoints,
      Policy policy) {
    this.endpoints = endpoints;
    this.policy = policy;
    this.admission = admission;
    this.signOn = signOn;
    this.throttle = throttle;
    this.recorder = recorder;
  }

  void register(@Observes Filters filters) {
    filters.register(this::look, PRIORITY);
  }

  /** What is so malformed that the framework's router gives up before any handler. */
  void register(@Observes Router router) {
    router.errorHandler(ErrorCode.BAD_REQUEST.status(), this::malformed);
    router.route().order(-PRIORITY).failureHandler(this::failed);
  }

  /** What the framework refuses by a status alone. */
  private void failed(RoutingContext context) {
    if (context.response().headWritten()) {
      context.next();
      return;
    }
    ServiceException problem = problem(context);
    if (problem == null) {
      context.next();
    } else {
      HttpResultWriter.write(context, ProblemDetails.result(problem));
    }
  }

  private @Nullable ServiceException problem(RoutingContext context) {
    try {
      checkTarget(context.request());
    } catch (ServiceException found) {
      return found;
    }
    String host = context.request().getHeader(HttpHeaderNames.HOST);
    return switch (context.statusCode()) {
      case 400 ->
          host == null
              ? new ServiceException(
                      ErrorCode.INVALID_HEADER, "An HTTP/1.1 request must have a Host header.")
                  .with("header", "Host")
              : new ServiceException(ErrorCode.BAD_REQUEST, "The request is malformed.");
      case 404, 405 -> endpoints.unmatched(context.request());
      case 413 -> new ServiceException(ErrorCode.BODY_TOO_LARGE, "The request body is too large.");
      default -> null;
    };
  }

  /** A request that took the place of one that cannot be read. */
  private static ServiceException unreadable(String code) {
    HttpServerOptions limits = StrictRequests.limits();
    return switch (code) {
      case "URI_TOO_LONG" ->
          new ServiceException(
                  ErrorCode.URI_TOO_LONG,
                  "The request line is too long. Shorten the path or the query.")
              .with("max", limits.getMaxInitialLineLength());
      case "HEADERS_TOO_LARGE" ->
          new ServiceException(
                  ErrorCode.HEADERS_TOO_LARGE, "The request headers are too large in total.")
              .with("max", limits.getMaxHeaderSize());
      case "INVALID_CONTENT_LENGTH" ->
          new ServiceException(
              ErrorCode.INVALID_CONTENT_LENGTH,
              "Content-Length must be a non-negative integer and appear only once.");
      case "AMBIGUOUS_LENGTH" ->
          new ServiceException(
              ErrorCode.AMBIGUOUS_LENGTH,
              "Send either Content-Length or 'Transfer-Encoding: chunked', and only once."
                  + " HTTP/1.0 does not support chunked encoding.");
      case "INVALID_HEADER" ->
          new ServiceException(
                  ErrorCode.INVALID_HEADER, "A request must have exactly one Host header.")
              .with("header", "Host");
      default ->
          new ServiceException(
              ErrorCode.MALFORMED_REQUEST,
              "The request is not valid HTTP. Send a request line such as 'GET /path HTTP/1.1',"
                  + " headers as 'Name: value', and an empty line.");
    };
  }

  private void malformed(RoutingContext context) {
    ServiceException problem =
        new ServiceException(ErrorCode.BAD_REQUEST, "The request is malformed.");
    try {
      endpoints.parse(context.request().path());
    } catch (ServiceException found) {
      problem = found;
    }
    refuse(context, problem);
  }

  private void look(RoutingContext context) {
    HttpServerRequest request = context.request();
    if (HttpResultWriter.isClosing(request)) {
      return; // it came behind what was refused: perhaps part of that one's body
    }
    String unreadable = request.getHeader(StrictRequestDecoder.UNREADABLE);
    if (unreadable != null) {
      refuseAndClose(context, unreadable(unreadable));
      return;
    }
    try {
      Bodies.refuseAmbiguousLength(request);
    } catch (ServiceException problem) {
      refuseAndClose(context, problem);
      return;
    }
    try {
      checkTarget(request);
      Headers.checkAccept(request);
      Bodies.refuseTooLarge(request, bodyBytesMax(request.path()));
    } catch (ServiceException problem) {
      refuse(context, problem);
      return;
    }
    String path = request.path();
    if (path == null || !(path.startsWith(BASE) || becomesApiPath(context))) {
      context.next();
      return;
    }
    RequestPath parsed;
    try {
      parsed = endpoints.parse(path);
    } catch (ServiceException problem) {
      refuse(context, problem);
      return;
    }
    parsed.attachTo(context);
    if (request.method() != HttpMethod.OPTIONS) {
      List<String> segments = parsed.segments();
      HttpCalls.begin(policy, context)
          .about(new Address(segments.subList(Math.min(2, segments.size()), segments.size())));
      // LEGACY
      endpoints
          .find(request)
          .ifPresent(
              endpoint -> {
                context.put(
                    "endpoint",
                    endpoint.method().getDeclaringClass().getSimpleName()
                        + "."
                        + endpoint.method().getName());
                if (endpoint.isLegacy()) {
                  context.put("legacy", endpoint.method().isAnnotationPresent(Fenced.class));
                  recorder.follow(context);
                }
              });
    }
    if (signOn.isShown(request)) {
      signOn
          .recognize(context)
          .subscribe()
          .with(
              recognized -> admit(context, parsed), failure -> refuse(context, Errors.of(failure)));
    } else {
      admit(context, parsed);
    }
  }

  private void admit(RoutingContext context, RequestPath path) {
    HttpServerRequest request = context.request();
    try {
      if (request.method() != HttpMethod.OPTIONS) {
        HttpCalls.call(context)
            .authenticate(
                () -> {
                  admission.admit(context, path);
                  return Authenticator.of(context);
                });
        if (Legacy.is(context)) {
          throttle.demandRoom(context, path);
        }
      }
      if (request.headers().contains(Fencing.HEADER)
          && Legacy.is(context)
          && !context.<Boolean>get("legacy")) {
        throw Fencing.notHere();
      }
      Headers.setAcceptAside(context);
    } catch (ServiceException problem) {
      refuse(context, problem);
      return;
    }
    if (request.method() == HttpMethod.OPTIONS) {
      tellMethods(context);
    } else {
      context.next();
    }
  }

  /** The framework would tell those of the whole class. */
  private void tellMethods(RoutingContext context) {
    Set<String> allowed = endpoints.methodsAt(String.valueOf(context.request().path()));
    HttpResultWriter.write(
        context,
        allowed.isEmpty()
            ? ProblemDetails.result(endpoints.unmatched(context.request()))
            : HttpResult.of(204).withHeader(HttpHeaders.ALLOW, String.join(", ", allowed)));
  }

  /** What is larger is refused before anything of it is read. */
  private static int bodyBytesMax(@Nullable String path) {
    return path != null && path.startsWith(BASE) && path.endsWith(TransferResource.IMPORT)
        ? TransferLimits.ARCHIVE_BYTES_MAX
        : RequestLimits.BODY_BYTES_MAX;
  }

  private void refuse(RoutingContext context, ServiceException problem) {
    countAsRefused();
    HttpResultWriter.write(context, endpoints.reject(context, problem));
  }

  private static void refuseAndClose(RoutingContext context, ServiceException problem) {
    countAsRefused();
    HttpResultWriter.writeAndClose(context, ProblemDetails.result(problem));
  }

  /**
   * What is not routed has no template; by its own path, a hundred bad requests would use up what
   * the meters keep apart, and the good ones would not be counted any more.
   */
  private static void countAsRefused() {
    Context current = Vertx.currentContext();
    if (current != null) {
      current.putLocal(URI_TEMPLATE, "/refused");
    }
  }

  /** A target that is no path ({@code *}, or the host and port of CONNECT) is routed nowhere. */
  private static void checkTarget(HttpServerRequest request) {
    // Not the path: of a target without one, that is a slash.
    String target = request.uri();
    boolean hasPath = target.startsWith("/") || target.contains("://");
    if (!hasPath || request.method() == HttpMethod.CONNECT) {
      throw new ServiceException(
          ErrorCode.INVALID_TARGET, "The request target must be a path that starts with a slash.");
    }
  }

  /** Whether the framework would tidy the path up to one of the API's. */
  private static boolean becomesApiPath(RoutingContext context) {
    try {
      return context.normalizedPath().startsWith(BASE);
    } catch (IllegalArgumentException malformed) {
      return true;
    }
  }

  /** Whether the request's body may be of any length: it is not known before it was read. */
  static boolean isChunked(HttpServerRequest request) {
    return request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
  }
}
