package dev.muster.spring.discovery;

import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Observes whether the connector of a WebClient has begun to send a request.
 *
 * <p>Reactor Netty prepares the request only once it has a connection. The JDK's client gets it
 * beforehand, but reads its body only on a connection. Other connectors give no evidence.
 */
final class ObservedExchange implements ExchangeFunction, SendEvidence {
  private final ExchangeFunction next;
  private volatile boolean isPrepared;
  private volatile boolean isBodyObserved;
  private volatile boolean wasBodyRead;

  ObservedExchange(ExchangeFunction next) {
    this.next = next;
  }

  @Override
  public Mono<ClientResponse> exchange(ClientRequest request) {
    return next.exchange(
        ClientRequest.from(request)
            .httpRequest(output -> isPrepared = true) // A later filter may replace the body.
            .body((output, context) -> request.body().insert(observe(output), context))
            .build());
  }

  private ClientHttpRequest observe(ClientHttpRequest output) {
    isPrepared = true;
    if (!output.getClass().getSimpleName().equals("JdkClientHttpRequest")) {
      return output;
    }
    return new ClientHttpRequestDecorator(output) {
      @Override
      public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
        isBodyObserved = true;
        return super.writeWith(Flux.from(body).doOnSubscribe(reader -> wasBodyRead = true));
      }
    };
  }

  @Override
  public boolean isUnsent(Throwable connectFailure) {
    return !isPrepared || (isBodyObserved && !wasBodyRead);
  }
}
