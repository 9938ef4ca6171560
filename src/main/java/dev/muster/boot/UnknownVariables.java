package dev.muster.boot;

import dev.muster.error.EditDistance;
import dev.muster.protocol.apollo.ApolloConfig;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.eureka.EurekaConfig;
import dev.muster.protocol.nacos.NacosConfig;
import dev.muster.protocol.spring.SpringConfig;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.EnvConfigSource;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jboss.logging.Logger;

/**
 * Reports {@code MUSTER_*} environment variables that name no setting. Quarkus rejects an unknown
 * property in a file or with {@code -D}, but ignores one in the environment.
 */
final class UnknownVariables {
  static final List<Class<?>> MAPPINGS =
      List.of(
          MusterConfig.class,
          InstancesConfig.class,
          DnsConfig.class,
          KubernetesConfig.class,
          ApolloConfig.class,
          ConsulConfig.class,
          EurekaConfig.class,
          NacosConfig.class,
          SpringConfig.class);

  /**
   * The variables of the CLI and scripts, and those that Kubernetes sets for a service named
   * muster.
   */
  private static final Pattern OTHER_USES =
      Pattern.compile(
          "MUSTER_(URL|TOKEN|NAMESPACE|CA_FILE|CERT|KEY|FENCING_(TOKEN|CLUSTER)|WITH_CREDENTIALS"
              + "|JAR|JAVA_OPTS"
              + "|(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?))");

  /**
   * Muster's prefix, also with swapped, doubled or missing letters. Other letters would match other
   * programs' variables, such as {@code MASTER_NODE_NAME}.
   */
  private static final Pattern PREFIX = Pattern.compile("M[MUSTER]{4,6}_");

  /** A name this close to a setting is a misspelling of it. */
  private static final int TYPO_EDITS_MAX = 2;

  private static final Logger LOG = Logger.getLogger("muster");

  /** An unknown variable, and the known one with the most similar name. */
  record Unknown(String name, String nearest) {
    boolean isNearMiss() {
      return distance(name, nearest) <= TYPO_EDITS_MAX;
    }

    /** A node without data would found a cluster of its own if it missed a cluster setting. */
    boolean stopsStart(boolean hasData) {
      return isNearMiss() || (!hasData && name.startsWith("MUSTER_CLUSTER_"));
    }

    String describe() {
      return "The environment variable %s is not a setting. The nearest is %s."
          .formatted(name, nearest);
    }
  }

  private UnknownVariables() {}

  /**
   * Logs a warning for each unknown variable, also in a {@code .env} file.
   *
   * @throws CannotStartException for a misspelled setting, and for any unknown cluster variable if
   *     the node has no data
   */
  static void check(Config config, Path raftDirectory) {
    Map<String, String> environment = new HashMap<>();
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof EnvConfigSource) {
        environment.putAll(source.getProperties());
      }
    }
    String[] files = raftDirectory.toFile().list();
    boolean hasData = files != null && files.length > 0;
    for (Unknown unknown : find(environment)) {
      if (unknown.stopsStart(hasData)) {
        throw StartFailures.invalidConfiguration(unknown.describe());
      }
      LOG.warn(unknown.describe());
    }
  }

  static List<Unknown> find(Map<String, String> environment) {
    List<String> known =
        MAPPINGS.stream()
            .flatMap(mapping -> ConfigClass.configClass(mapping).getProperties().keySet().stream())
            .map(UnknownVariables::variable)
            .sorted()
            .toList();
    return environment.entrySet().stream()
        .filter(entry -> !entry.getValue().matches("(tcp|udp|sctp)://.*")) // A Kubernetes service.
        .map(entry -> variable(entry.getKey()))
        .filter(name -> PREFIX.matcher(name).lookingAt() && !OTHER_USES.matcher(name).matches())
        .filter(
            name -> known.stream().noneMatch(setting -> name.matches(setting.replace("*", ".+"))))
        .distinct()
        .sorted()
        .map(name -> new Unknown(name, nearest(name, known)))
        .filter(unknown -> unknown.name().startsWith("MUSTER_") || unknown.isNearMiss())
        .toList();
  }

  /** Returns a property's variable. An asterisk stands for a map's key or a list's index. */
  private static String variable(String property) {
    return property.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9*]", "_");
  }

  private static String nearest(String name, List<String> known) {
    return Collections.min(known, Comparator.comparingInt(setting -> distance(name, setting)));
  }

  /** Counts the edits between a name and a setting, without those in a map's key. */
  private static int distance(String name, String setting) {
    if (setting.endsWith("*")) {
      int key = setting.length() - 1;
      return EditDistance.between(
          name.substring(0, Math.min(key, name.length())), setting.substring(0, key));
    }
    // Leaving out this word counts as one edit, because the node would run without authentication.
    boolean lacksAccess = name.equals(setting.replace("_ACCESS_", "_"));
    return lacksAccess ? 1 : EditDistance.between(name, setting);
  }
}
