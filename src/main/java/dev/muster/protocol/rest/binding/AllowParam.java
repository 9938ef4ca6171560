package dev.muster.protocol.rest.binding;

import dev.muster.config.harm.Harm;
import dev.muster.service.WriteOptions;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameter with which a caller goes on after the refusal of a harmful change. */
public record AllowParam(
    @Parameter(
            description =
                "The harms that the change may do, separated by commas: `break`, `drop`, `empty`,"
                    + " `delete`, `shared`, `secret` or `overwrite`. The change and the audit log record them")
        @RestQuery
        @Nullable String allow) {
  public Set<Harm> harms() {
    return allow == null ? Set.of() : Harm.parse(allow);
  }

  public WriteOptions options() {
    return WriteOptions.allowing(harms());
  }
}
