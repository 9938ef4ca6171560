package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.OptionalInt;
import org.springframework.web.reactive.function.client.ClientRequestObservationContext;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;

/** Counts the calls of {@code WebClient}. A call that moves to another instance counts once. */
final class WebClientCalls extends ObservedCalls<ClientRequestObservationContext> {
  WebClientCalls(SourceCounter counter) {
    super(counter, ClientRequestObservationContext.class);
  }

  @Override
  boolean isClientOrBuilder(Object bean) {
    return bean instanceof WebClient || bean instanceof WebClient.Builder;
  }

  /**
   * A call has no response if a timeout has cancelled it, or if a filter has answered instead of a
   * server, as fallbacks do and the load balancer does without an instance.
   */
  @Override
  OptionalInt status(ClientRequestObservationContext context) {
    ClientResponse response = context.getResponse();
    return response == null ? OptionalInt.empty() : OptionalInt.of(response.statusCode().value());
  }
}
