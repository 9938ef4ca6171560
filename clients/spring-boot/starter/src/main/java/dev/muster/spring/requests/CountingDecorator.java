package dev.muster.spring.requests;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.Probes;
import java.net.InetSocketAddress;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.HttpHandlerDecoratorFactory;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/**
 * Counts the requests of a reactive application. Unlike a {@code WebFilter}, it also surrounds the
 * handlers that turn exceptions into responses.
 */
final class CountingDecorator
    implements HttpHandlerDecoratorFactory, ApplicationListener<ApplicationStartedEvent> {
  private final RequestCounter counter;
  private final Probes probes;

  /** The port of Actuator's own server, which inherits this decorator, or 0. */
  private volatile int managementPort;

  CountingDecorator(RequestCounter counter, Probes probes) {
    this.counter = counter;
    this.probes = probes;
  }

  @Override
  public void onApplicationEvent(ApplicationStartedEvent event) {
    Environment environment = event.getApplicationContext().getEnvironment();
    int port = environment.getProperty("local.management.port", int.class, 0);
    managementPort = port == environment.getProperty("local.server.port", int.class, 0) ? 0 : port;
  }

  @Override
  public HttpHandler apply(HttpHandler next) {
    return (request, response) ->
        isProbe(request) ? next.handle(request, response) : count(next, request, response);
  }

  private Mono<Void> count(
      HttpHandler next, ServerHttpRequest request, ServerHttpResponse response) {
    RequestCounter.Request counted = counter.start();
    response.beforeCommit(() -> {
      HttpStatusCode status = response.getStatusCode();
      counted.finish(status == null ? 200 : status.value());
      return Mono.empty();
    });
    return next.handle(request, response)
        .contextWrite(context -> context.put(RequestCounter.Request.class, counted))
        .doFinally(signal -> {
          if (signal == SignalType.ON_ERROR) {
            counted.finish(500);
          } else {
            counted.abandon();
          }
        });
  }

  private boolean isProbe(ServerHttpRequest request) {
    InetSocketAddress local = managementPort == 0 ? null : request.getLocalAddress();
    return (local != null && local.getPort() == managementPort)
        || probes.matches(
            request.getPath().pathWithinApplication().value(),
            request.getHeaders().getFirst("User-Agent"));
  }
}
