package dev.muster.client.internal.framework;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Recognizes the health probes and metrics scrapes among the requests of an application. */
public final class Probes {
  /** How the checkers that are often pointed at an application's own endpoints name themselves. */
  private static final String[] AGENTS = {
    "muster-check",
    "kube-probe/",
    "Prometheus/",
    "ELB-HealthChecker/",
    "GoogleHC/",
    "Envoy/HC",
    "Consul Health"
  };

  private final String[] paths;

  /** Takes the paths at and below which a framework serves probes. The root path is ignored. */
  public Probes(Collection<String> paths) {
    this.paths =
        paths.stream()
            .map(Probes::normalize)
            .filter(path -> !path.isEmpty())
            .distinct()
            .toArray(String[]::new);
  }

  /** Returns a path with one slash before each segment, and no others. */
  public static String normalize(String path) {
    return ("/" + path).replaceAll("/+", "/").replaceFirst("/$", "");
  }

  public boolean matches(String path, @Nullable String userAgent) {
    for (String prefix : paths) {
      if (path.startsWith(prefix)
          && (path.length() == prefix.length() || path.charAt(prefix.length()) == '/')) {
        return true;
      }
    }
    for (String agent : AGENTS) {
      if (userAgent != null && userAgent.startsWith(agent)) {
        return true;
      }
    }
    return false;
  }
}
