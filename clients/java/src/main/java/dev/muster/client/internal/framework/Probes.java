package dev.muster.client.internal.framework;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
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

  /** Rules out most callers by one lookup, because every request is checked. */
  private static final BitSet AGENT_INITIALS =
      Stream.of(AGENTS)
          .mapToInt(agent -> agent.charAt(0))
          .collect(BitSet::new, BitSet::set, BitSet::or);

  private final String[] paths;

  /** Takes the paths at and below which a framework serves probes. The root path is ignored. */
  public Probes(Collection<String> paths) {
    List<String> all =
        paths.stream().map(Probes::normalize).filter(path -> !path.isEmpty()).distinct().toList();
    // Every request is compared with these, so the paths below another one are left out.
    this.paths =
        all.stream()
            .filter(path -> all.stream().noneMatch(parent -> path.startsWith(parent + "/")))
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
    if (userAgent == null || userAgent.isEmpty() || !AGENT_INITIALS.get(userAgent.charAt(0))) {
      return false;
    }
    for (String agent : AGENTS) {
      if (userAgent.startsWith(agent)) {
        return true;
      }
    }
    return false;
  }
}
