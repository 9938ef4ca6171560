package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.client.SourceCounter;
import dev.muster.quarkus.Classpath;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.core.Configuration;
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
    // A builder that is used again keeps its first filter, and would warn of a second one.
    if (Classpath.HAS_REST_CLIENT && !isCounted(builder.getConfiguration())) {
      builder.register(new Filter(hasKey ? declared.configKey() : type.getName()), 0);
    }
  }

  /** Returns whether a client has the filter that counts its calls. */
  public static boolean isCounted(Configuration client) {
    return client.isRegistered(Filter.class);
  }

  /** Runs first, because a call also fails if another filter finds no instance or no token. */
  public record Filter(String client) implements ClientRequestFilter {
    @Override
    public void filter(ClientRequestContext request) {
      if (request instanceof ResteasyReactiveClientRequestContext reactive) {
        count(reactive.unwrap(RestClientRequestContext.class), client);
      }
    }

    /** Counts a call once it has ended. */
    public static void count(RestClientRequestContext request, String client) {
      RequestCounter counter = Counting.counter();
      if (counter == null) {
        return;
      }
      SourceCounter.Call call = counter.sources().startCall(client);
      var unused =
          request
              .getResult()
              .whenComplete((response, failure) -> {
                if (failure == null) {
                  call.finish(response.getStatus());
                } else {
                  call.fail();
                }
              });
    }
  }
}
