package dev.muster.protocol.zookeeper.sasl;

import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** The settings under {@code muster.zookeeper.sasl}. */
public interface SaslConfig {
  /** A ZooKeeper server's JAAS file. SASL is off without it. */
  Optional<Path> jaasFile();

  /** The section of the JAAS file to use. */
  @WithDefault("Server")
  String loginContext();

  /** Whether to disconnect clients that do not authenticate with SASL. */
  @WithDefault("false")
  boolean required();

  /** The SASL ids that bypass ACLs. */
  Optional<Set<String>> superUsers();

  /** The rules that map a principal to a short name, separated by whitespace. */
  @WithDefault("DEFAULT")
  String authToLocal();

  /** Whether a SASL id omits the principal's host. */
  @WithDefault("false")
  boolean removeHost();

  /** Whether a SASL id omits the principal's realm. */
  @WithDefault("false")
  boolean removeRealm();
}
