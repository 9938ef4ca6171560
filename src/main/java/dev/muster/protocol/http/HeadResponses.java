package dev.muster.protocol.http;

import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import org.jboss.resteasy.reactive.server.ServerResponseFilter;

/** Writes the headers of a HEAD response, for which the framework calls no body writer. */
public class HeadResponses {
  @ServerResponseFilter
  public void write(
      ContainerRequestContext request, ContainerResponseContext response, RoutingContext context) {
    if (!request.getMethod().equals(HttpMethod.HEAD)) {
      return;
    }
    // The framework ends the response when this returns, so it cannot be deferred to a worker.
    Object entity = response.getEntity();
    HttpResultWriter.holdUntil(context, Uni.createFrom().voidItem());
    HttpResultWriter.writeEntity(
        context, entity instanceof Versioned<?> result ? result.largeIf(false) : entity);
  }
}
