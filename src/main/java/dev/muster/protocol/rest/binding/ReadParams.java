package dev.muster.protocol.rest.binding;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.protocol.http.Headers;
import dev.muster.service.watch.ReadOptions;
import java.time.Duration;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select the consistency of a read. */
@Accepts(ApiHeader.MIN_REVISION)
public record ReadParams(
    @Parameter(description = ReadParams.CONSISTENCY)
        @RestQuery
        @Schema(enumeration = {"local", "linearizable"})
        @Nullable String consistency) {
  static final String CONSISTENCY =
      "`local` (default) reads this node's state; `linearizable` includes every acknowledged write";

  public ReadOptions options() {
    return new ReadOptions(
        "linearizable".equals(consistency),
        Headers.revision(context(), Headers.MIN_REVISION),
        List.of(),
        Duration.ZERO);
  }
}
