package dev.muster.protocol.rest.discovery;

import dev.muster.service.RequestLimits;
import dev.muster.service.discovery.ServiceSet.ServiceFilter;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that filter a list of services. */
public record ServiceSearch(
    @Parameter(description = "Includes only services with unhealthy instances, even if served")
        @RestQuery
        boolean failing,
    @Parameter(description = "Case-insensitive substring of the service name")
        @RestQuery
        @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
        @Nullable String search) {
  static final String PAGING_DESCRIPTION =
      "With `failing` or `search`, a page ends after scanning 10,000 services. "
          + "Follow `next` even if the page is empty.";

  ServiceFilter filter() {
    return new ServiceFilter(failing, search);
  }
}
