package dev.muster.boot;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The Kubernetes cluster whose service accounts may sign in, and to which a bridge without a URL
 * connects. The defaults fit a node in a pod.
 */
@ConfigMapping(prefix = "muster.kubernetes")
public interface KubernetesConfig {
  /** The audience that tokens must have. If unset, service accounts cannot sign in. */
  Optional<String> audience();

  @WithDefault("https://kubernetes.default.svc")
  URI apiServer();

  /** The CA certificates of the API server. */
  @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
  Path caFile();

  /** The token with which this node signs in to the API server. */
  @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount/token")
  Path tokenFile();
}
