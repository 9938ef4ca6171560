package dev.muster.protocol.http;

import dev.muster.access.AccessLimits;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/** Reads and sets the browser's sign-in cookies, which are HttpOnly. */
public final class Cookies {
  /** Marks a browser that the user has signed in with before. It outlives a sign-out. */
  private static final String DEVICE = "muster-browser";

  private Cookies() {}

  public static @Nullable String session(RoutingContext context) {
    return value(context, Authenticator.COOKIE);
  }

  public static @Nullable String device(RoutingContext context) {
    return value(context, DEVICE);
  }

  public static void set(RoutingContext context, String session, @Nullable String device) {
    add(context, Cookie.cookie(Authenticator.COOKIE, session));
    if (device != null) {
      add(context, Cookie.cookie(DEVICE, device).setMaxAge(AccessLimits.DEVICE_COOKIE_SECONDS));
    }
  }

  public static void clearSession(RoutingContext context) {
    clear(context, Authenticator.COOKIE);
  }

  static void clear(RoutingContext context, String name) {
    // Also clears it at "/": it may have been set before the proxy reported a path prefix.
    context.response().addCookie(Cookie.cookie(name, "").setMaxAge(0).setPath("/"));
    add(context, Cookie.cookie(name, "").setMaxAge(0));
  }

  static @Nullable String value(RoutingContext context, String name) {
    HttpServerRequest request = context.request();
    // Vert.x would create a cookie jar, also for a request without cookies.
    Cookie cookie =
        request.headers().contains(HttpHeaderNames.COOKIE) ? request.getCookie(name) : null;
    return cookie == null ? null : cookie.getValue();
  }

  private static void add(RoutingContext context, Cookie cookie) {
    Forwarding forwarding = Forwarding.of(context);
    // Any peer may request Secure, because that only restricts its own cookie.
    boolean secure =
        Forwarding.clientView(context).request().isSSL()
            || "https".equalsIgnoreCase(context.request().getHeader(TrustedProxies.PROTO));
    cookie.setPath(forwarding == null ? "/" : forwarding.prefix());
    context
        .response()
        .addCookie(cookie.setHttpOnly(true).setSameSite(CookieSameSite.STRICT).setSecure(secure));
  }
}
