package dev.muster.protocol.rest.binding;

import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import jakarta.ws.rs.BeanParam;
import dev.muster.service.Call;
import org.jspecify.annotations.Nullable;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jboss.resteasy.reactive.RestQuery;
/** The parameters of a write that creates releases. */
public record PublicationParams(@BeanParam Attribution attribution,
@Parameter(description = "`0s` declines the namespace's bake time, so that the change is never rolled back automatically") @RestQuery @Schema(enumeration = "0s") @Nullable String bake) {

public Call call() { return bake == null ? attribution.call() : attribution.call().withoutBake(); }
}
