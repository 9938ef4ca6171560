package dev.muster.quarkus.internal;

import dev.muster.client.SourceCounter;
import dev.muster.quarkus.internal.counting.RestClientCalls;
import dev.muster.quarkus.stork.DefaultDiscovery;
import jakarta.ws.rs.client.ClientBuilder;
import java.util.regex.Pattern;

/**
 * Gives a client from Jakarta's {@link ClientBuilder} the filters of a MicroProfile REST client.
 */
public final class JakartaClients {
  private static final Pattern FRAMEWORK =
      Pattern.compile("jakarta\\.ws\\.rs\\.|org\\.jboss\\.resteasy\\.");

  private JakartaClients() {}

  /**
   * Registers the filters, unless MicroProfile's listeners or an earlier build have done so. The
   * client has no declared name, so its calls count under the class that builds it.
   */
  public static void beforeBuild(ClientBuilder builder) {
    if (!builder.getConfiguration().isRegistered(DefaultDiscovery.class)) {
      DefaultDiscovery.addTo(builder);
      RestClientCalls.addTo(builder, callingClass());
    }
  }

  private static String callingClass() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .dropWhile(JakartaClients.class.getName()::equals)
                    .dropWhile(name -> FRAMEWORK.matcher(name).lookingAt())
                    .findFirst())
        .orElse(SourceCounter.OTHERS);
  }
}
