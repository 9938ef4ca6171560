package dev.muster.boot;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Authentication with Kubernetes service account tokens. The defaults fit a node in a pod. */
@ConfigMapping(prefix = "muster.kubernetes")
public interface KubernetesConfig {
  /** The audience that tokens must have. If unset, the node never contacts the API server. */
  Optional<String> audience();

  @WithDefault("https://kubernetes.default.svc")
  URI apiServer();

  /** The CA certificates of the API server. */
  @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
  Path caFile();

  /** The token with which this node reads the cluster's public keys. */
  @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount/token")
  Path tokenFile();
}
