package dev.muster.protocol.http;

import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Associates an HTTP request with its {@link Call}. */
public final class HttpCalls {
  private static final String KEY = Call.class.getName();
  private static final AsciiString FORWARDED = AsciiString.cached("Forwarded");
  private static final AttributeKey<String> PEER_ADDRESS =
      AttributeKey.valueOf(HttpCalls.class, "peerAddress");

  private HttpCalls() {}

  /** Creates the request's call, which is not authenticated yet. */
  public static Call begin(Policy policy, RoutingContext context) {
    String agent = context.request().getHeader(HttpHeaderNames.USER_AGENT);
    Call call =
        new Call(policy, Caller.unauthenticated(address(context), agent == null ? "" : agent));
    if (context.request().connection() instanceof ConnectionBase connection) {
      call.chargedTo(ConnectionAdmission.INSTANCE.of(connection.channel()).account());
    }
    context.put(KEY, call);
    return call;
  }

  public static Call call(RoutingContext context) {
    return Objects.requireNonNull(find(context), "The request did not pass the gate.");
  }

  public static @Nullable Call find(RoutingContext context) {
    return context.get(KEY);
  }

  /** Returns the client's IP address, or an empty string if the connection has none. */
  public static String address(RoutingContext context) {
    Forwarding forwarding = Forwarding.of(context);
    return forwarding == null ? peerAddress(context) : forwarding.client();
  }

  /** Returns the IP address at the other end of the connection, which may be a proxy's. */
  static String peerAddress(RoutingContext context) {
    HttpServerRequest request = context.request();
    // The request's address is slow to compute, and differs only with Quarkus' own proxy support.
    MultiMap headers = request.headers();
    if (headers.contains(TrustedProxies.FOR) || headers.contains(FORWARDED)) {
      return host(request.remoteAddress());
    }
    HttpConnection connection = request.connection();
    if (!(connection instanceof ConnectionBase base)) {
      return host(connection.remoteAddress());
    }
    Attribute<String> cached = base.channel().attr(PEER_ADDRESS);
    if (cached.get() == null) {
      cached.set(host(connection.remoteAddress()));
    }
    return cached.get();
  }

  private static String host(@Nullable SocketAddress address) {
    return address == null ? "" : String.valueOf(address.hostAddress());
  }

  /** Returns the scheme and authority that the client used, which may be a trusted proxy's. */
  public static String origin(RoutingContext context) {
    Forwarding forwarding = Forwarding.of(context);
    String host = forwarding == null ? null : forwarding.host();
    HostAndPort direct = context.request().authority();
    if (host == null) {
      host =
          direct == null
              ? context.request().localAddress().toString()
              : direct.host() + (direct.port() < 0 ? "" : ":" + direct.port());
    }
    return Forwarding.clientView(context).request().scheme() + "://" + host;
  }

  /** Returns the raw path that the client used, including a prefix that a trusted proxy removed. */
  public static String originalPath(RoutingContext context) {
    Forwarding forwarding = Forwarding.of(context);
    String path = context.request().path();
    return forwarding == null ? path : forwarding.prefix() + path.substring(1);
  }
}
