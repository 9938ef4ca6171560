package dev.muster.protocol.rest.binding;

import dev.muster.service.Call;
import dev.muster.service.WriteOptions;
import jakarta.ws.rs.BeanParam;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a write that creates releases. */
public record PublicationParams(
    @BeanParam Attribution attribution,
    @BeanParam AllowParam allow,
    @Parameter(
            description =
                "`0s` declines the namespace's bake time, so that the change is never rolled back automatically")
        @RestQuery
        @Schema(enumeration = "0s")
        @Nullable String bake) {

  public Call call() {
    return attribution.call();
  }

  public WriteOptions options() {
    return new WriteOptions(bake != null, false, false, allow.harms());
  }
}
