package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.kubernetes.Manifests;
import dev.muster.store.raft.NonMemberProcess;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import dev.muster.store.raft.tls.TestAuthority.CertificateSpec;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests mutual TLS between members: CA rotation, and the rejection of nodes without a member
 * certificate.
 */
@Tag("extended")
class SecureClusterIT {
  private static final Duration PROGRESS_WITHIN = Duration.ofSeconds(60);
  private static final Duration RENEWED_WITHIN = Duration.ofSeconds(90);

  private final TestAuthority ca = new TestAuthority("members");

  @TempDir Path directory;
  private Path logs;
  private MusterCluster cluster;

  @BeforeEach
  void create(TestInfo test) {
    logs =
        Path.of(
            "target",
            "cluster-logs",
            "SecureClusterIT",
            test.getTestMethod().orElseThrow().getName());
    cluster = new MusterCluster(3, directory.resolve("data"), logs);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void enableTls() {
    for (MusterProcess node : cluster.nodes()) {
      MemberTlsFiles files = ca.issue(certificates(node));
      node.set("muster.cluster.tls.certificate", files.certificate().toString())
          .set("muster.cluster.tls.key", files.key().toString())
          .set("muster.cluster.tls.ca", files.ca().toString())
          .set("muster.cluster.tls.name", TestAuthority.MEMBERS);
    }
  }

  private Path certificates(MusterProcess node) {
    return directory.resolve("certificates").resolve(node.name());
  }

  @Test
  @Tag("release")
  void rotatesCaUnderLoadAndRestartsMemberWithNewCa() throws Exception {
    enableTls();
    cluster.start();
    Workload workload = new Workload(cluster.uris(), 1);
    workload.start();

    TestAuthority next = new TestAuthority("members");
    renew(1, ca, ca, next); // Trust the new CA before any node presents its certificates.
    renew(2, next, ca, next);
    renew(3, next, next);
    workload.awaitProgress(50, PROGRESS_WITHIN);

    workload.nextPhase();
    MusterProcess leader = cluster.leader();
    leader.kill();
    workload.awaitProgress(50, PROGRESS_WITHIN);
    leader.start().awaitReady();
    workload.awaitProgress(50, PROGRESS_WITHIN);
    long last = workload.finish();
    assertEquals(List.of(), new WorkloadChecker(workload).violations(cluster.uris(), last));
    assertEquals(1, cluster.digests().size());
  }

  private void renew(int renewal, TestAuthority issuer, TestAuthority... trusted) {
    cluster
        .nodes()
        .forEach(node -> issuer.issue(certificates(node), CertificateSpec.MEMBER, trusted));
    for (MusterProcess node : cluster.nodes()) {
      Await.until(
          RENEWED_WITHIN,
          () -> node.name() + " has loaded certificate renewal " + renewal,
          () ->
              node.output().split("Cluster TLS switched to the certificate", -1).length
                  == renewal + 1);
    }
  }

  @Test
  @Tag("release")
  void podsLoadCertificatesFromManifestPaths() throws Exception {
    PodNetwork.assumePossible();
    try (Pods pods = new Pods(Manifests.of("base"), directory, logs)) {
      CertificateSpec member =
          new CertificateSpec("muster-members", Duration.ofDays(1), "EC", List.of());
      ca.issue(pods.secrets("/tls/members"), member, ca);
      CertificateSpec server = new CertificateSpec("muster", Duration.ofDays(1), "EC", List.of());
      ca.issue(pods.secrets("/tls/http"), server, ca);
      pods.all().forEach(pods::start);
      for (MusterProcess pod : pods.all()) {
        Await.until(
            MusterProcess.READY_WITHIN,
            () -> pod.name() + " is ready; its output:\n" + pod.output(),
            () -> isReady(pod));
        assertTrue(pod.output().contains("Cluster TLS uses the certificate"), pod::output);
      }
    }
  }

  private boolean isReady(MusterProcess pod) throws Exception {
    URL url = URI.create("https://" + pod.uri().getAuthority() + "/q/health/ready").toURL();
    HttpsURLConnection connection = (HttpsURLConnection) url.openConnection();
    connection.setSSLSocketFactory(ca.trusted().getSocketFactory());
    connection.setHostnameVerifier((address, session) -> true); // The test connects by address.
    try {
      return connection.getResponseCode() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Test
  void rejectsOutsiderFromAnotherHost() throws Exception {
    PodNetwork.assumePossible();
    try (PodNetwork host = new PodNetwork(directory)) {
      enableTls();
      String hosts = listenOn(host.localAddress());
      cluster.start();
      try (SteadyWrites writes = new SteadyWrites(cluster.uris(), 3)) {
        writes.awaitProgress();
        TestAuthority another = new TestAuthority("members");
        CertificateSpec program =
            new CertificateSpec("shop.test", Duration.ofDays(1), "EC", List.of());
        List<MemberTlsFiles> presented =
            Arrays.asList(
                null,
                another.issue(directory.resolve("another"), CertificateSpec.MEMBER, another, ca),
                ca.issue(directory.resolve("program"), program, ca));
        List<FutureTask<String>> outsiders =
            presented.stream()
                .map(files -> new FutureTask<>(() -> runOutsider(host, hosts, files)))
                .toList();
        outsiders.forEach(outsider -> new Thread(outsider).start());
        for (FutureTask<String> outsider : outsiders) {
          assertEquals(NonMemberProcess.ALONE, outsider.get());
        }
        writes.awaitProgress();
        assertEquals(List.of(), writes.failures());
      }
      assertTrue(
          cluster.nodes().stream().anyMatch(node -> node.output().contains("TLS handshake with /")),
          "a node logs the failed handshake");
    }
  }

  /** Shows that the previous test would notice an outsider joining. */
  @Test
  void admitsOutsiderFromAnotherHostWithoutTls() throws Exception {
    PodNetwork.assumePossible();
    try (PodNetwork host = new PodNetwork(directory)) {
      String hosts = listenOn(host.localAddress());
      cluster.nodes().forEach(node -> node.set("muster.insecure.plain-members", "true"));
      cluster.start();
      Await.until(
          PROGRESS_WITHIN,
          () -> "the outsider has joined",
          () -> runOutsider(host, hosts, null).equals(NonMemberProcess.JOINED));
    }
  }

  /** Binds the members to the address and returns their endpoints. */
  private String listenOn(String address) {
    List<String> hosts = new ArrayList<>();
    cluster.nodes().forEach(node -> hosts.add(address + ":" + Ports.free()));
    String members =
        cluster.nodes().stream()
            .map(node -> node.name() + "@" + hosts.get(cluster.nodes().indexOf(node)))
            .collect(Collectors.joining(","));
    cluster.nodes().forEach(node -> node.set("muster.cluster.members", members));
    return String.join(",", hosts);
  }

  private String runOutsider(PodNetwork host, String hosts, MemberTlsFiles files) throws Exception {
    Path data = Files.createTempDirectory(directory, "stranger");
    String address = host.remoteAddress() + ":" + Ports.free();
    List<String> arguments = new ArrayList<>(List.of(address, data.toString(), hosts));
    if (files != null) {
      arguments.addAll(
          List.of(files.certificate().toString(), files.key().toString(), files.ca().toString()));
    }
    return host.runJava(
            NonMemberProcess.class, logs.resolve(data.getFileName() + ".log"), arguments)
        .strip();
  }
}
