package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host has two networks, and maps its name "debian" to loopback. */
class MemberAddressTest {
  static final MemberAddress ADDRESS =
      new MemberAddress(MemberAddressTest::resolve, MemberAddressTest::source);

  private static final Map<String, String> NAMES =
      Map.of(
          "debian", "127.0.1.1",
          "localhost", "127.0.0.1",
          "alias", "127.0.0.2",
          "own", "10.0.0.1",
          "peer", "10.0.0.2",
          "unrouted", "10.9.9.9");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n1@debian:1,n2@peer:1              | 10.0.0.1    | 0.0.0.0
          n1@debian:1,n2@unknown:1,n3@peer:1 | 10.0.0.1    | 0.0.0.0
          n1@debian:1                        | 192.168.0.1 | 0.0.0.0
          n1@own:1,n2@peer:1                 | own         | own
          n1@debian:1,n2@debian:2            | debian      | debian
          n1@debian:1,n2@alias:1             | debian      | debian
          n1@localhost:1                     | localhost   | localhost
          n1@127.0.0.1:1                     | 127.0.0.1   | 127.0.0.1
          """)
  void aNodeListensWhereOthersReachItsName(String members, String cluster, String https)
      throws IOException {
    Files.createFile(directory.resolve("https.crt"));
    assertEquals(cluster, bindAddress(members, ""));
    assertEquals(https, httpHost(ClusterMembers.hosts(members).get(0), members));
  }

  @Test
  void theOperatorsAddressesStay() throws IOException {
    Files.createFile(directory.resolve("https.crt"));
    String members = "n1@debian:1,n2@peer:1";
    assertEquals("alias", bindAddress(members, " muster.cluster.bind-address=alias"));
    assertEquals("alias", httpHost("alias", members));
  }

  @Test
  void portsWithoutTlsAreNotOpenedToTheNetwork() throws IOException {
    Files.createFile(directory.resolve("master.keys"));
    assertEquals("debian", httpHost("debian", "n1@debian:1,n2@peer:1"));
    var allowed =
        TestConfig.of(
                "muster.node.name=n1 muster.cluster.members=n1@debian:1"
                    + " muster.insecure.plain-members=true")
            .muster();
    assertEquals("debian", ClusterMembers.raftConfig(allowed, ADDRESS).bindAddress());
  }

  @ParameterizedTest
  @CsvSource({"unknown", "unrouted"})
  void aNodeWithoutDnsOrARouteIsRestarted(String peer) {
    var failure =
        assertThrows(CannotStartException.class, () -> ADDRESS.toBind("debian", List.of(peer)));
    assertEquals(StartFailures.NO_NETWORK, failure.exitCode());
  }

  private static String bindAddress(String members, String more) {
    String tls =
        " muster.cluster.tls.certificate=a muster.cluster.tls.key=b muster.cluster.tls.ca=c";
    var config =
        TestConfig.of("muster.node.name=n1 muster.cluster.members=" + members + tls + more);
    return ClusterMembers.raftConfig(config.muster(), ADDRESS).bindAddress();
  }

  private String httpHost(String host, String members) {
    Map<String, String> environment =
        Map.of(
            "MUSTER_CREDENTIALS_DIR", directory.toString(),
            "QUARKUS_HTTP_HOST", host,
            "MUSTER_CLUSTER_MEMBERS", members);
    return new SmallRyeConfigBuilder()
        .withSources(new EnvConfigSource(environment, EnvConfigSource.ORDINAL))
        .withSources(new CredentialsDirectory(ADDRESS))
        .build()
        .getValue("quarkus.http.host", String.class);
  }

  private static List<InetAddress> resolve(String name) throws UnknownHostException {
    if (!NAMES.containsKey(name)) {
      throw new UnknownHostException(name);
    }
    return List.of(InetAddress.getByName(NAMES.get(name)));
  }

  private static InetAddress source(Optional<InetAddress> peer) throws IOException {
    if (peer.isPresent() && !peer.get().getHostAddress().startsWith("10.0.0.")) {
      throw new SocketException("Network is unreachable");
    }
    return InetAddress.getByName(peer.isPresent() ? "10.0.0.1" : "192.168.0.1");
  }
}
