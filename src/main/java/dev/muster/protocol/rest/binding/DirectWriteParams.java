package dev.muster.protocol.rest.binding;

import dev.muster.service.Call;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemKey;
import jakarta.ws.rs.BeanParam;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a write that publishes one item to all clients at once. */
public record DirectWriteParams(
    @BeanParam PublicationParams publication,
    @Parameter(
            description =
                "`none` publishes even if the namespace requires a canary, and aborts a rollout of the item. The audit log records it")
        @RestQuery
        @Schema(enumeration = "none")
        @Nullable String steps) {

  public Call call() {
    return publication.call();
  }

  /** A write without a bake time, such as a kill switch, must not wait for a canary either. */
  public DirectWrite of(ItemKey key) {
    boolean skipsBake = publication.bake() != null;
    var options =
        new WriteOptions(
            skipsBake, skipsBake || steps != null, steps != null, publication.allow().harms());
    return new DirectWrite(key, CurrentRequest.precondition(), options);
  }
}
