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
          "MUSTER_(URL|TOKEN|NAMESPACE|CA_FILE|CERT|KEY|FENCING_TOKEN|WITH_CREDENTIALS|JAR"
              + "|(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP)(_.*)?))");

  private static final String CLUSTER = "MUSTER_CLUSTER_";

  /** A name this close to a cluster setting is a misspelling of it, also if the prefix is wrong. */
  private static final int TYPO_EDITS_MAX = 2;

  private static final Logger LOG = Logger.getLogger("muster");

  /** An unknown variable, and the known one with the most similar name. */
  record Unknown(String name, String nearest) {
    boolean concernsCluster() {
      return name.startsWith(CLUSTER)
          || (nearest.startsWith(CLUSTER) && EditDistance.between(name, nearest) <= TYPO_EDITS_MAX);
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
   * @throws CannotStartException for a cluster variable if the node has no data, because it would
   *     found a cluster of its own
   */
  static void check(Config config, Path raftDirectory) {
    Map<String, String> environment = new HashMap<>();
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof EnvConfigSource) {
        environment.putAll(source.getProperties());
      }
    }
    String[] files = raftDirectory.toFile().list();
    boolean isEmpty = files == null || files.length == 0;
    for (Unknown unknown : find(environment)) {
      if (isEmpty && unknown.concernsCluster()) {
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
        .filter(entry -> !entry.getValue().matches("(tcp|udp)://.*")) // A Kubernetes service.
        .map(entry -> variable(entry.getKey()))
        .filter(name -> name.startsWith("MUSTER_") && !OTHER_USES.matcher(name).matches())
        .filter(
            name -> known.stream().noneMatch(setting -> name.matches(setting.replace("*", ".+"))))
        .distinct()
        .sorted()
        .map(name -> new Unknown(name, nearest(name, known)))
        .toList();
  }

  /** Returns a property's variable. An asterisk stands for a map's key or a list's index. */
  private static String variable(String property) {
    return property.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9*]", "_");
  }

  private static String nearest(String name, List<String> known) {
    return Collections.min(
        known, Comparator.comparingInt(setting -> EditDistance.between(name, setting)));
  }
}
