package dev.muster.quarkus.stork;

import dev.muster.client.InstanceSelector;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.Service;
import io.smallrye.stork.api.ServiceInstance;
import io.vertx.core.http.HttpClosedException;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ClientRestHandler;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestContext;

/**
 * Reports the outcome of a REST client's call to the selector, and moves the call to another
 * instance if it got no connection.
 *
 * <p>Quarkus tells Stork neither of timeouts nor of broken connections, so this handler goes to the
 * front of the chain that handles the call's failure.
 */
final class RestCall implements ClientRestHandler {
  private static final int ATTEMPTS_MAX = 10;

  private final Service service;
  private final MusterDiscovery discovery;
  private final boolean requiresTls;
  private final ClientRestHandler[] sendingHandlers;
  private final Set<Long> tried = new HashSet<>();
  private volatile ServiceInstance instance;

  /** Runs after all other filters, so that none of them runs twice for a call. */
  static final class Filter implements ClientRequestFilter {
    @Override
    public void filter(ClientRequestContext request) {
      if (request.getProperty(DefaultDiscovery.STORK_URI) instanceof URI uri
          && request instanceof ResteasyReactiveClientRequestContext reactive) {
        Service service = Stork.getInstance().getService(uri.getHost());
        if (service.getServiceDiscovery() instanceof MusterDiscovery discovery) {
          RestClientRequestContext context = reactive.unwrap(RestClientRequestContext.class);
          discovery
              .instanceAt(request.getUri())
              .ifPresent(chosen -> new RestCall(service, uri, chosen, context).observe(context));
        }
      }
    }
  }

  private RestCall(
      Service service, URI storkUri, ServiceInstance instance, RestClientRequestContext context) {
    this.service = service;
    this.discovery = (MusterDiscovery) service.getServiceDiscovery();
    this.requiresTls = storkUri.getScheme().equals("storks");
    this.instance = instance;
    ClientRestHandler[] handlers = context.getHandlers();
    this.sendingHandlers = Arrays.copyOfRange(handlers, context.getPosition(), handlers.length);
  }

  private void observe(RestClientRequestContext context) {
    discovery.selector.started(instance);
    if (context.getCallStatsCollector() instanceof ObservedInstance) {
      context.setCallStatsCollector(null); // It would report some failures a second time.
    }
    context.setAbortHandlerChain(
        Stream.concat(Stream.of(this), Stream.of(context.getAbortHandlerChain()))
            .toArray(ClientRestHandler[]::new));
    var unused =
        context
            .getResult()
            .whenComplete((response, failure) -> {
              if (context.getVertxClientResponse() != null) {
                discovery.selector.ended(instance, null);
              }
            });
  }

  @Override
  public void handle(RestClientRequestContext context) {
    Throwable failure = context.getThrowable();
    if (failure == null || context.getVertxClientResponse() != null) {
      return;
    }
    // Vert.x creates the request only once it has a connection.
    boolean isUnsent = context.getHttpClientRequest() == null;
    if (isUnsent
        && (failure.getCause() instanceof IOException || failure instanceof HttpClosedException)) {
      discovery.selector.ended(instance, new ConnectException(failure.getMessage()));
      retry(context);
    } else if (!isUnsent && InstanceSelector.isConnectFailure(failure)) {
      discovery.selector.ended(instance, null); // It has redirected the call to a dead address.
    } else {
      discovery.selector.ended(instance, failure);
    }
  }

  private void retry(RestClientRequestContext context) {
    tried.add(instance.getId());
    List<ServiceInstance> candidates = discovery.candidates();
    if (candidates.isEmpty() || tried.size() == ATTEMPTS_MAX || context.getResult().isDone()) {
      return;
    }
    ServiceInstance next = service.selectInstance(candidates);
    if (tried.contains(next.getId())) {
      return;
    }
    instance = next;
    discovery.selector.started(next);
    if (context.getCallStatsCollector() != null) {
      next.recordStart(true);
      context.setCallStatsCollector(next);
    }
    URI uri = context.getUri();
    String origin =
        (requiresTls || next.isSecure() ? "https://" : "http://")
            + MusterDiscovery.uriHost(next)
            + ":"
            + next.getPort();
    context.setUri(
        URI.create(
            origin
                + uri.getRawPath()
                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery())));
    context.setAbortHandlerChainStarted(false);
    context.restart(sendingHandlers);
  }
}
