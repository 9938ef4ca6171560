package dev.muster.protocol.rest.config;

import dev.muster.service.config.ItemKey;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestPath;

/** The path parameters that name an item. */
public record ItemPath(
    @RestPath String namespace,
    @Parameter(description = "A hierarchical name. Slashes may be encoded as %2F") @RestPath
        String item) {
  public ItemKey key() {
    return new ItemKey(namespace, item);
  }
}
