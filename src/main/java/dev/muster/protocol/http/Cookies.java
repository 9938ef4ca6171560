package dev.muster.protocol.http;

import dev.muster.access.AccessLimits;
import dev.muster.access.SignIns;
import dev.muster.service.Caller;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.ext.web.RoutingContext;

/** What browsers keep of a sign-in, where no page can read it. */
public final class Cookies {
  /** That a user has signed in with the browser before. */
  private static final String BROWSER = "muster-browser";

  private Cookies() {}

  /** Has the browser show this with every request, until it is closed. */
  public static void keep(RoutingContext context, String secret) {
    context.response().addCookie(cookie(context, Authenticator.COOKIE, secret));
  }

  public static void forget(RoutingContext context) {
    context.response().addCookie(cookie(context, Authenticator.COOKIE, "").setMaxAge(0));
  }

  /** Has the browser remember that it is known, also when the user has signed out. */
  public static void keepBrowser(RoutingContext context, String browser) {
    context
        .response()
        .addCookie(cookie(context, BROWSER, browser).setMaxAge(AccessLimits.BROWSER_SECONDS));
  }

  private static Cookie cookie(RoutingContext context, String name, String value) {
    return Cookie.cookie(name, value)
        .setPath("/")
        .setHttpOnly(true)
        .setSameSite(CookieSameSite.STRICT)
        .setSecure(isSecure(context));
  }

  private static boolean isSecure(RoutingContext context) {
    return context.request().isSSL()
        || "https".equalsIgnoreCase(context.request().getHeader("X-Forwarded-Proto"));
  }

  /** Somebody who says that they are this user. */
  public static SignIns.Attempt attempt(RoutingContext context, String name, String password) {
    Cookie browser = context.request().getCookie(BROWSER);
    var remote = context.request().remoteAddress();
    return new SignIns.Attempt(
        name,
        password,
        remote == null ? "" : Caller.network(String.valueOf(remote.hostAddress())),
        browser == null ? null : browser.getValue());
  }
}
