package dev.muster.spring.discovery;

import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import reactor.core.publisher.Flux;

/**
 * Observes whether a gateway has begun to forward a request. The gateway asks for the body, even an
 * empty one, once it has a connection and before it sends anything.
 */
final class ObservedGatewayRequest extends ServerHttpRequestDecorator implements SendEvidence {
  private volatile boolean isBodyTaken;

  ObservedGatewayRequest(ServerHttpRequest request) {
    super(request);
  }

  @Override
  public Flux<DataBuffer> getBody() {
    isBodyTaken = true;
    return super.getBody();
  }

  @Override
  public boolean isUnsent(Throwable connectFailure) {
    return !isBodyTaken;
  }
}
