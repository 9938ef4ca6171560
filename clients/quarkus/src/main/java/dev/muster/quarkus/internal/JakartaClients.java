package dev.muster.quarkus.internal;

import dev.muster.client.SourceCounter;
import dev.muster.quarkus.internal.counting.RestClientCalls;
import dev.muster.quarkus.stork.DefaultDiscovery;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.core.Configuration;
import java.net.URI;
import java.util.regex.Pattern;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;
import org.jboss.resteasy.reactive.common.jaxrs.ConfigurationImpl;

/**
 * Gives a client from Jakarta's {@link ClientBuilder} discovery and counts its calls. A filter
 * cannot count them: a client's first filter moves its calls to another Vert.x context, which
 * changes their traces.
 */
public final class JakartaClients {
  private static final String NAME = "dev.muster.client";
  private static final Pattern FRAMEWORK =
      Pattern.compile("jakarta\\.ws\\.rs\\.|org\\.jboss\\.resteasy\\.");

  private JakartaClients() {}

  /**
   * Names the client, unless MicroProfile's listeners or an earlier build have taken care of it. It
   * has no declared name, so its calls count under the class that builds it.
   */
  public static void beforeBuild(ClientBuilder builder) {
    Configuration configuration = builder.getConfiguration();
    if (!RestClientCalls.isCounted(configuration) && configuration.getProperty(NAME) == null) {
      builder.property(NAME, callingClass());
    }
  }

  /** Adds the filters of discovery where Quarkus adds that of Stork. */
  public static void beforeRequest(ConfigurationImpl configuration, URI uri) {
    if (DefaultDiscovery.isStork(uri)) {
      DefaultDiscovery.addTo(configuration, configuration::register);
    }
  }

  /** Counts a call. */
  public static void beforeCall(RestClientRequestContext call) {
    if (call.getConfiguration().getProperty(NAME) instanceof String client
        && !RestClientCalls.isCounted(call.getConfiguration())) {
      RestClientCalls.Filter.count(call, client);
    }
  }

  private static String callingClass() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getClassName)
                .dropWhile(JakartaClients.class.getName()::equals)
                .dropWhile(name -> FRAMEWORK.matcher(name).lookingAt())
                .findFirst())
        .orElse(SourceCounter.OTHERS);
  }
}
