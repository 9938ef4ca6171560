package dev.muster.spring.requests;

import dev.muster.client.RequestCounter;
import org.springframework.core.PriorityOrdered;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.util.DisconnectedClientHelper;
import reactor.core.publisher.Mono;

/** Notes a request's exception before a handler can answer it with 200, and passes it on. */
final class ReactiveExceptions implements WebExceptionHandler, PriorityOrdered {
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public Mono<Void> handle(ServerWebExchange exchange, Throwable exception) {
    return Mono.deferContextual(context -> {
      if (!DisconnectedClientHelper.isClientDisconnectedException(exception)) {
        context
            .<RequestCounter.Request>getOrEmpty(RequestCounter.Request.class)
            .ifPresent(RequestCounter.Request::exceptionThrown);
      }
      return Mono.error(exception);
    });
  }
}
