package dev.muster.protocol.rest.binding;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.service.watch.ReadOptions;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a read that supports conditional requests and long polling. */
@Accepts({ApiHeader.MIN_REVISION, ApiHeader.IF_NONE_MATCH, ApiHeader.PREFER})
public record PollParams(
    @Parameter(description = ReadParams.CONSISTENCY)
        @RestQuery
        @Schema(enumeration = {"local", "linearizable"})
        @Nullable String consistency) {

  /** Returns the read options, with the long-poll timeout capped at the maximum. */
  public ReadOptions options() {
    return options(Headers::waitSeconds);
  }

  private ReadOptions options(ToIntFunction<RoutingContext> waitSeconds) {

    return new ReadParams(consistency)
        .options()
        .waitingFor(
            EntityTag.cachedRevisions(context()),
            Duration.ofSeconds(waitSeconds.applyAsInt(context())));
  }

  /** Returns the read options, or fails if the long-poll timeout exceeds the maximum. */
  public ReadOptions strictOptions() {
    return options(Headers::strictWaitSeconds);
  }

  /** Returns the normalized query, which distinguishes a client's subscriptions to one resource. */
  public String normalizedQuery() {
    CurrentRequest.Entry entry = CurrentRequest.entry();
    return entry != null ? entry.normalizedQuery() : normalize(context().request().query());
  }

  static String normalize(@Nullable String query) {
    return query == null
        ? ""
        : Arrays.stream(query.split("&", -1))
            .filter(pair -> !pair.startsWith("consistency=") && !pair.startsWith("from="))
            .sorted()
            .collect(Collectors.joining("&"));
  }
}
