package dev.muster.protocol.apollo;

import dev.muster.protocol.http.adapter.AdapterConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The settings of the Apollo adapter. */
@ConfigMapping(prefix = "muster.apollo")
public interface ApolloConfig extends AdapterConfig {
  /**
   * The nodes' base URLs, for the meta service. By default it returns the URL that the client used.
   */
  Optional<List<URI>> advertisedUrls();

  /**
   * How long a long poll waits for a change, from 1 to 60 seconds. Apollo's server waits for 60,
   * which is when proxies such as nginx give up by default.
   */
  @WithDefault("55s")
  Duration pollTimeout();
}
