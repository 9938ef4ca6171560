package dev.muster.quarkus.stork;

import dev.muster.quarkus.Classpath;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.core.Configurable;
import jakarta.ws.rs.core.Configuration;
import java.net.URI;
import java.util.function.ObjIntConsumer;
import org.eclipse.microprofile.rest.client.RestClientBuilder;
import org.eclipse.microprofile.rest.client.spi.RestClientListener;

/** Resolves {@code stork://name} through Muster when Stork has no configuration for the name. */
public final class DefaultDiscovery implements RestClientListener, ClientRequestFilter {
  /** The request property with the URI from before Stork chose an instance. */
  static final String STORK_URI = "dev.muster.stork-uri";

  private static final int BEFORE_STORK_FILTER = Priorities.AUTHENTICATION - 1;

  /** For the service loader. */
  public DefaultDiscovery() {}

  @Override
  public void onNewClient(Class<?> serviceInterface, RestClientBuilder builder) {
    addTo(builder);
  }

  /** Registers the filters that resolve a name and move a call past dead instances. */
  public static void addTo(Configurable<?> builder) {
    addTo(builder.getConfiguration(), builder::register);
  }

  /** Does the same with a function that registers a filter with its priority. */
  public static void addTo(Configuration present, ObjIntConsumer<Object> register) {
    if (present.isRegistered(DefaultDiscovery.class)) {
      return;
    }
    register.accept(new DefaultDiscovery(), BEFORE_STORK_FILTER);
    if (Classpath.HAS_STORK && Classpath.HAS_REST_CLIENT) {
      register.accept(new RestCall.Filter(), Integer.MAX_VALUE);
    }
  }

  /** Returns whether a URI names a service instead of a host. */
  public static boolean isStork(URI uri) {
    return "stork".equals(uri.getScheme()) || "storks".equals(uri.getScheme());
  }

  @Override
  public void filter(ClientRequestContext request) {
    URI uri = request.getUri();
    if (Classpath.HAS_STORK && isStork(uri) && uri.getHost() != null) {
      String name = DefaultServices.forRest(uri.getHost());
      if (!name.equals(uri.getHost())) {
        request.setUri(URI.create(uri.toString().replaceFirst("//[^/?#]*", "//" + name)));
      }
      request.setProperty(STORK_URI, request.getUri());
    }
  }
}
