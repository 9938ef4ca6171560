package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.client.SourceCounter;
import dev.muster.quarkus.Classpath;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.core.Configurable;
import org.eclipse.microprofile.rest.client.RestClientBuilder;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.spi.RestClientListener;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestContext;

/** Counts the calls of each REST client, under its configuration key or its interface's name. */
public final class RestClientCalls implements RestClientListener {
  /** For the service loader. */
  public RestClientCalls() {}

  @Override
  public void onNewClient(Class<?> type, RestClientBuilder builder) {
    RegisterRestClient declared = type.getAnnotation(RegisterRestClient.class);
    boolean hasKey = declared != null && !declared.configKey().isEmpty();
    addTo(builder, hasKey ? declared.configKey() : type.getName());
  }

  /** Counts the calls of the builder's clients under a name. */
  public static void addTo(Configurable<?> builder, String client) {
    // A builder that is used again keeps its first filter, and would warn of a second one.
    if (Classpath.HAS_REST_CLIENT && !builder.getConfiguration().isRegistered(Filter.class)) {
      builder.register(new Filter(client), 0);
    }
  }

  /** Runs first, because a call also fails if another filter finds no instance or no token. */
  private record Filter(String client) implements ClientRequestFilter {
    @Override
    public void filter(ClientRequestContext request) {
      RequestCounter counter = Counting.counter();
      if (counter != null && request instanceof ResteasyReactiveClientRequestContext reactive) {
        SourceCounter.Call call = counter.sources().startCall(client);
        var unused =
            reactive
                .unwrap(RestClientRequestContext.class)
                .getResult()
                .whenComplete(
                    (response, failure) -> {
                      if (failure == null) {
                        call.finish(response.getStatus());
                      } else {
                        call.fail();
                      }
                    });
      }
    }
  }
}
