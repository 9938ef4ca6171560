package dev.muster.quarkus.stork;

import dev.muster.client.Port;
import dev.muster.client.Selection;
import dev.muster.quarkus.Connection;
import dev.muster.quarkus.registration.InstanceSettings;
import io.smallrye.stork.api.config.ConfigWithType;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Parses the attributes of a Stork service discovery or registrar of type {@code muster}. */
final class Attributes extends InstanceSettings {
  static final String TYPE = "muster";
  static final String SERVICE = "service";
  static final String SECURE = "secure";
  static final String PORT = "port";

  /** Like {@link #PORT}, but an instance without this port is called on its main one. */
  static final String PREFERRED_PORT = "preferred-port";

  Attributes(String owner, ConfigWithType config) {
    super(owner, name -> Optional.ofNullable(config.parameters().get(name)));
  }

  /** Formats a port in the syntax that {@link #ports()} parses. */
  static String text(Port port) {
    return port.name()
        + ":"
        + port.number()
        + (port.protocol().isEmpty() ? "" : "/" + port.protocol());
  }

  /** Returns the instance filter of a service discovery. */
  Selection selection() {
    Selection selection =
        Selection.passing()
            .withTags(list("tags").toArray(String[]::new))
            .where(get("where").orElse(""))
            .withPort(get(PORT).orElse(""))
            .near(get("zone").orElse(""), get("region").orElse(""));
    int spillBelow = number("spill-below", 0);
    return spillBelow == 0 ? selection : selection.spillBelow(spillBelow);
  }

  /** Returns the application's connection, with any settings that these attributes override. */
  Connection connection() {
    Config application = ConfigProvider.getConfig();
    return Connection.of(key ->
            get(key.replaceFirst("^muster\\.", ""))
                .or(() -> application.getOptionalValue(key, String.class)))
        .orElseThrow(() -> invalid("url", "is required unless " + Connection.URL + " is set"));
  }
}
