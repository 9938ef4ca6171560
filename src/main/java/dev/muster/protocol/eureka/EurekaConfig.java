package dev.muster.protocol.eureka;

import dev.muster.protocol.http.adapter.AdapterConfig;
import io.smallrye.config.ConfigMapping;

/** Settings of the Eureka adapter. */
@ConfigMapping(prefix = "muster.eureka")
public interface EurekaConfig extends AdapterConfig {}
