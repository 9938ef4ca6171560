package dev.muster.protocol.consul;

import dev.muster.protocol.http.adapter.Routes;

/** A group of endpoints. {@link ConsulAdapter} serves every bean that implements this. */
public interface ConsulRoutes {
  /** Adds the group's routes, relative to {@code /v1/}. */
  void addTo(Routes routes);
}
