package dev.muster.config.rollout;

import dev.muster.config.JsonRecords;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import org.jspecify.annotations.Nullable;

/**
 * How a namespace's metric checks reach its Prometheus server.
 *
 * @param credential encrypted; empty for none, like the tenant and the certificate
 */
public record MetricServer(
    String url, String credential, String tenant, String caCertificate, int timeoutSeconds) {
  /** The name under which the credential is encrypted. */
  public static final String CREDENTIAL = "prometheus/credential";

  public static final int TIMEOUT_SECONDS_DEFAULT = 10;

  public static Path path(String namespace) {
    return Path.of("/muster/prometheus").child(namespace);
  }

  public static @Nullable MetricServer find(State state, String namespace) {
    Node node = state.tree().find(path(namespace));
    return node == null ? null : JsonRecords.decode(node.data(), MetricServer.class);
  }

  /** Anyone who may publish can choose a check's URL, so no other URL gets the credential. */
  public static MetricServer forCheck(State state, String namespace, String url) {
    MetricServer stored = find(state, namespace);
    return stored != null && stored.hasUrl(url)
        ? stored
        : new MetricServer(url, "", "", "", TIMEOUT_SECONDS_DEFAULT);
  }

  /** Compares the URL with another one, ignoring trailing slashes. */
  public boolean hasUrl(String other) {
    return url.replaceFirst("/+$", "").equals(other.replaceFirst("/+$", ""));
  }
}
