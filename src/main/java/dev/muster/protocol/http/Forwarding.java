package dev.muster.protocol.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerRequestInternal;
import io.vertx.core.http.impl.HttpServerRequestWrapper;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.impl.RoutingContextDecorator;
import io.vertx.ext.web.impl.RoutingContextInternal;
import org.jspecify.annotations.Nullable;

/**
 * A request as a trusted proxy received it. The scheme and host are null if the proxy did not
 * report them.
 *
 * @param prefix the path under which the proxy serves Muster, ending in a slash
 */
record Forwarding(String client, @Nullable String scheme, @Nullable String host, String prefix) {
  private static final String KEY = Forwarding.class.getName();

  /** Returns what a trusted proxy reported, or null if the request did not come from one. */
  static @Nullable Forwarding of(RoutingContext context) {
    return context.get(KEY);
  }

  void attachTo(RoutingContext context) {
    context.put(KEY, this);
  }

  /**
   * Returns a view with the client's scheme and host, for libraries that build URLs and cookies.
   */
  static RoutingContext clientView(RoutingContext context) {
    Forwarding forwarding = of(context);
    if (forwarding == null) {
      return context;
    }
    HttpServerRequest request = new ClientRequest(context.request(), forwarding);
    return new RoutingContextDecorator(context.currentRoute(), (RoutingContextInternal) context) {
      @Override
      public HttpServerRequest request() {
        return request;
      }
    };
  }

  private static final class ClientRequest extends HttpServerRequestWrapper {
    private final Forwarding forwarding;

    ClientRequest(HttpServerRequest request, Forwarding forwarding) {
      super((HttpServerRequestInternal) request);
      this.forwarding = forwarding;
    }

    @Override
    public String scheme() {
      return forwarding.scheme == null ? super.scheme() : forwarding.scheme;
    }

    @Override
    public boolean isSSL() {
      return scheme().equals("https");
    }

    @Override
    public String absoluteURI() {
      return forwarding.host == null
          ? super.absoluteURI()
          : scheme() + "://" + forwarding.host + uri();
    }
  }
}
