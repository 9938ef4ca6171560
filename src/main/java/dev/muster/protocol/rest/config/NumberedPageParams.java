package dev.muster.protocol.rest.config;

import dev.muster.service.RequestLimits;
import dev.muster.service.config.history.HistoryService;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The pagination parameters for releases and change requests, highest number first. */
public record NumberedPageParams(
    @Parameter(description = "The maximum number of results")
        @RestQuery
        @Min(1)
        @Max(RequestLimits.PAGE_ITEMS_MAX)
        @DefaultValue("" + RequestLimits.PAGE_ITEMS_DEFAULT)
        int limit,
    @Parameter(
            description =
                "Includes only the entries before this number. Pass `next` of the previous page")
        @RestQuery
        @Min(HistoryService.RELEASE_MIN)
        @Nullable Long before) {

  public long upperBound() {
    return before == null ? Long.MAX_VALUE : before;
  }
}
