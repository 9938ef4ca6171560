package dev.muster.quarkus.deployment.devservices;

import io.quarkus.runtime.annotations.ConfigDocDefault;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The settings of Dev Services. Relative paths start at the module's directory. */
@ConfigRoot(phase = ConfigPhase.BUILD_TIME)
@ConfigMapping(prefix = "muster.devservices")
public interface MusterDevServicesConfig {
  String SEED_DEFAULT = "src/main/muster";

  /** Start a server in dev mode and tests if {@code muster.url} is not set. */
  @WithDefault("true")
  boolean enabled();

  /** The folder whose files are published as items. If set, it must exist. */
  @ConfigDocDefault(SEED_DEFAULT)
  Optional<Path> seed();

  /**
   * An installed server: a release archive, its unpacked directory, {@code quarkus-run.jar} or an
   * executable.
   */
  @ConfigDocDefault("the Maven artifact dev.muster:muster:tar.gz of the extension's version")
  Optional<Path> server();

  /** The server's HTTP port on 127.0.0.1. 0 selects a free port. */
  @WithDefault("0")
  int port();

  /** How long to wait for the server to become ready. */
  @WithDefault("60s")
  Duration startTimeout();
}
