package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.io.IOException;
import java.util.OptionalInt;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.observation.ClientRequestObservationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Counts the calls of {@code RestClient} and {@code RestTemplate}. */
final class BlockingCalls extends ObservedCalls<ClientRequestObservationContext> {
  BlockingCalls(SourceCounter counter) {
    super(counter, ClientRequestObservationContext.class);
  }

  @Override
  boolean isClientOrBuilder(Object bean) {
    return bean instanceof RestTemplate
        || bean instanceof RestClient
        || bean instanceof RestClient.Builder;
  }

  @Override
  OptionalInt status(ClientRequestObservationContext context) {
    ClientHttpResponse response = context.getResponse();
    try {
      return response == null
          ? OptionalInt.empty()
          : OptionalInt.of(response.getStatusCode().value());
    } catch (IOException e) {
      return OptionalInt.empty();
    }
  }
}
