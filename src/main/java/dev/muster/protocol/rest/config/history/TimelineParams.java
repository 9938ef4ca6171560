package dev.muster.protocol.rest.config.history;

import dev.muster.config.history.Point;
import dev.muster.service.config.history.TimelineService.TimelineFilter;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select a part of a namespace's timeline. */
public record TimelineParams(
    @Parameter(
            description = "Lists only what concerns this application, including its shared items")
        @RestQuery
        @Nullable String app,
    @Parameter(description = "Starts after this revision, or a time such as `2027-01-31T14:00:00Z`")
        @RestQuery
        @Nullable String since,
    @Parameter(description = "Ends with this revision or time") @RestQuery @Nullable String until,
    @Parameter(description = "Includes a diff of each text item in `unified`") @RestQuery
        boolean diff) {
  TimelineFilter filter() {
    return new TimelineFilter(
        app,
        since == null ? null : Point.parse("since", since),
        until == null ? null : Point.parse("until", until));
  }
}
