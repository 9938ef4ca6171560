package dev.muster.protocol.apollo;

import dev.muster.protocol.http.adapter.AdapterConfig;
import io.smallrye.config.ConfigMapping;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The settings of the Apollo adapter. */
@ConfigMapping(prefix = "muster.apollo")
public interface ApolloConfig extends AdapterConfig {
  /**
   * The nodes' base URLs, for the meta service. By default it returns the URL that the client used.
   */
  Optional<List<URI>> advertisedUrls();
}
