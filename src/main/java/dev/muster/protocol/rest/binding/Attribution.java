package dev.muster.protocol.rest.binding;

import dev.muster.service.Call;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that say who makes a change and why. */
public record Attribution(
    @Parameter(description = "The author of the change, recorded in the history") @RestQuery
        @Nullable String author,
    @Parameter(description = "The reason for the change, recorded in the history") @RestQuery
        @Nullable String message) {
  public Call call() {
    return CurrentRequest.call()
        .attributedTo(author == null ? "" : author, message == null ? "" : message);
  }
}
