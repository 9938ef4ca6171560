package dev.muster.quarkus.depot;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.ext.Provider;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * A filter, which Quarkus creates during static initialization. It appends its values to the
 * behavior.
 */
@Provider
public class Stamp implements ContainerResponseFilter {
  @ConfigProperty(name = "filter.stamp")
  int stamp;

  private final Config config = ConfigProvider.getConfig();

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    if (request.getUriInfo().getPath().equals("/behavior")) {
      response.setEntity(
          "%s\nstamp=%d\ntags=%s"
              .formatted(
                  response.getEntity(), stamp, config.getValues("filter.tags", String.class)));
    }
  }
}
