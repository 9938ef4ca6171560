package dev.muster.quarkus.internal.counting;

import dev.muster.client.internal.framework.Probes;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Finds the paths of Quarkus's own endpoints, each of which an application can move. */
final class ProbePaths {
  private ProbePaths() {}

  static Probes of(Config config) {
    String root = resolve(config, "", "http.root-path", "/");
    String framework = resolve(config, root, "http.non-application-root-path", "q");
    String health = resolve(config, framework, "smallrye-health.root-path", "health");
    return new Probes(
        Stream.of(
                framework,
                health,
                resolve(config, health, "smallrye-health.liveness-path", "live"),
                resolve(config, health, "smallrye-health.readiness-path", "ready"),
                resolve(config, health, "smallrye-health.startup-path", "started"),
                resolve(config, framework, "micrometer.export.prometheus.path", "metrics"))
            .filter(path -> !(root + "/").startsWith(path + "/")) // It has the application too.
            .toList());
  }

  private static String resolve(Config config, String parent, String setting, String defaultPath) {
    String path = config.getOptionalValue("quarkus." + setting, String.class).orElse(defaultPath);
    return Probes.normalize(path.startsWith("/") ? path : parent + "/" + path);
  }
}
