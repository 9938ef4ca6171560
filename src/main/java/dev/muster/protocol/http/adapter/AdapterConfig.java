package dev.muster.protocol.http.adapter;

import io.smallrye.config.WithDefault;

/** The settings that every adapter has, under {@code muster.<protocol>}. */
public interface AdapterConfig {
  /** Whether the protocol is served. */
  @WithDefault("true")
  boolean enabled();

  /** The namespace of clients that select none. It is created on first use. */
  @WithDefault("default")
  String namespace();
}
