package dev.muster.kubernetes;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/** A real kube-apiserver with RBAC and its etcd, on loopback. No controller or kubelet runs. */
final class ApiServer implements AutoCloseable {
  private static final Duration READY_WITHIN = Duration.ofMinutes(3);

  private final Path home;
  private final URI uri = URI.create("https://127.0.0.1:" + Ports.free());
  private final List<Process> processes = new ArrayList<>();

  ApiServer(Path home) {
    this.home = home;
  }

  /** Starts the servers, and writes the administrator's kubeconfig for {@link Program}. */
  void start() throws Exception {
    String etcd = "http://127.0.0.1:" + Ports.free();
    processes.add(
        new Program("etcd", home)
            .start(
                """
                --data-dir=%s/etcd --listen-client-urls=%s --advertise-client-urls=%2$s
                --listen-peer-urls=http://127.0.0.1:%d
                """
                    .formatted(home, etcd, Ports.free())));

    String token = UUID.randomUUID().toString();
    Files.writeString(home.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
    Files.writeString(home.resolve("signing.key"), signingKey());
    Files.writeString(
        home.resolve("kubeconfig"),
        """
        current-context: test
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: test, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: test}}]
        """
            .formatted(uri, caFile(), token));
    Program server = new Program("kube-apiserver", home);
    Process process =
        server.start(
            """
            --etcd-servers=%2$s --bind-address=127.0.0.1 --secure-port=%3$d --cert-dir=%1$s
            --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
            --service-cluster-ip-range=10.96.0.0/24
            --authorization-mode=RBAC --token-auth-file=%1$s/tokens.csv
            --service-account-issuer=https://kubernetes.default.svc.cluster.local
            --service-account-key-file=%1$s/signing.key
            --service-account-signing-key-file=%1$s/signing.key
            """
                .formatted(home, etcd, uri.getPort()));
    processes.add(process);
    Await.until(
        READY_WITHIN,
        () -> "kube-apiserver is ready",
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError(server.errors());
          }
          return server.errors().contains("Serving securely") && isReady();
        });
  }

  private boolean isReady() throws IOException {
    return new Program("kubectl", home).start("get --raw /readyz").onExit().join().exitValue() == 0;
  }

  private static String signingKey() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
        .formatted(Base64.getMimeEncoder().encodeToString(key));
  }

  URI uri() {
    return uri;
  }

  /** Returns the certificates that the server generated for itself. */
  Path caFile() {
    return home.resolve("apiserver.crt");
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
