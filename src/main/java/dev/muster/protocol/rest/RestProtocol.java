package dev.muster.protocol.rest;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.PushSignature;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.ClusterHeaders;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpProtocol;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.HttpResultWriter;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.http.SingleSignOn;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Defines how {@code RequestGate} authenticates, dispatches and rejects REST API requests. */
@Singleton
public class RestProtocol implements HttpProtocol {
  /** The segments of {@code /api/v1}, which audit subjects omit. */
  private static final int BASE_SEGMENTS = 2;

  private static final Set<String> SIGN_IN_PATHS =
      Set.of("/api/v1/access/session", SingleSignOn.PATH);

  private static final Pattern NODE_STATUS =
      Pattern.compile("/api/v1/cluster(/members|/nodes|/digest)?");

  /** Its signature authorizes a push notification. */
  private static final Pattern PUSH_WEBHOOK =
      Pattern.compile("/api/v1/namespaces/[^/]+/source/webhook");

  private final Endpoints endpoints;
  private final Authenticator authenticator;
  private final DirectRoutes direct;

  RestProtocol(Endpoints endpoints, Authenticator authenticator, DirectRoutes direct) {
    this.direct = direct;
    this.endpoints = endpoints;
    this.authenticator = authenticator;
  }

  @Override
  public String basePath() {
    return "/api/";
  }

  @Override
  public boolean needsState(String path) {
    return !NODE_STATUS.matcher(path).matches();
  }

  @Override
  public boolean hasClusterHeaders() {
    return true;
  }

  @Override
  public int bodyBytesMax(HttpServerRequest request) {
    String path = request.path();
    if (path.endsWith("/import") || path.endsWith("/restore")) {
      return TransferLimits.ARCHIVE_BYTES_MAX;
    }
    if (isPushWebhook(path)) {
      return RequestLimits.PUSH_EVENT_BYTES_MAX;
    }
    return path.contains("/change-requests")
        ? RequestLimits.REQUEST_BODY_BYTES_MAX
        : RequestLimits.BODY_BYTES_MAX;
  }

  private static boolean isPushWebhook(String path) {
    return path.endsWith("/webhook") && PUSH_WEBHOOK.matcher(path).matches();
  }

  @Override
  public Address subject(RoutingContext context) {
    RequestPath path = endpoints.parse(context.request().path());
    path.attachTo(context);
    List<String> segments = path.segments();
    return new Address(segments.subList(Math.min(BASE_SEGMENTS, segments.size()), segments.size()));
  }

  @Override
  public Uni<Supplier<Identity>> credentials(RoutingContext context) {
    HttpServerRequest request = context.request();
    return request.method() == HttpMethod.OPTIONS
            || SIGN_IN_PATHS.contains(request.path())
            || (isPushWebhook(request.path()) && PushSignature.of(request::getHeader).isPresent())
        ? authenticator.unauthenticated(context)
        : authenticator.credentials(context);
  }

  @Override
  public boolean isDirect(HttpServerRequest request) {
    return direct.find(request) != null;
  }

  @Override
  public void dispatch(RoutingContext context) {
    HttpServerRequest request = context.request();
    if (request.method() == HttpMethod.OPTIONS) {
      listMethods(context);
      return;
    }
    if (ClusterHeaders.namesCluster(request) && isRead(request)) {
      HttpCalls.call(context).markLeavesCutOffNode();
    }
    DirectRoutes.Route route = direct.find(request);
    if (route == null) {
      Headers.hideAccept(context);
      context.next();
    } else {
      HttpResultWriter.write(
          context, this, Uni.createFrom().deferred(() -> DirectRoutes.call(route, context)));
    }
  }

  /** Answers OPTIONS, for which JAX-RS would list the methods of the whole resource class. */
  private void listMethods(RoutingContext context) {
    Set<String> allowed = endpoints.methodsAt(context.request().path());
    if (allowed.isEmpty()) {
      throw unmatched(context.request());
    }
    HttpResultWriter.write(
        context, HttpResult.of(204).withHeader("Allow", String.join(", ", allowed)));
  }

  private static boolean isRead(HttpServerRequest request) {
    return request.method() == HttpMethod.GET || request.path().equals("/api/v1/poll");
  }

  @Override
  public MusterException unmatched(HttpServerRequest request) {
    Set<String> allowed = endpoints.methodsAt(request.path());
    return allowed.isEmpty()
        ? HttpProtocol.super.unmatched(request)
        : new MusterException(
                ErrorCode.METHOD_NOT_ALLOWED, "This resource does not support the request method.")
            .with("allowed", allowed)
            .header("Allow", String.join(", ", allowed));
  }

  /**
   * Encodes the error as problem details, and audits it if no service saw the request. A request
   * for another cluster is not audited, because every client sends some after a failover.
   */
  @Override
  public HttpResult reject(RoutingContext context, MusterException error) {
    Call call = HttpCalls.find(context);
    if (call != null && call.operation() == null && error.code() != ErrorCode.WRONG_CLUSTER) {
      String query = Query.nullIfMalformed(context.request().query());
      call.attributedTo(Query.peek(query, "author", ""), Query.peek(query, "message", ""));
      HttpResultWriter.holdUntil(
          context, call.reject(endpoints.auditAction(context.request()), error));
    }
    if (error.status() == 401) {
      authenticator.addChallenge(error);
    }
    return ProblemDetails.result(error);
  }
}
