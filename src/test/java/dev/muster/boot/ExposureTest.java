package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.store.raft.RaftConfig;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExposureTest {
  private static AuthenticationMode mode(String settings) {
    TestConfig config = TestConfig.of(settings);
    return Exposure.authenticationMode(config.all(), config.muster(), ExposureTest::resolve);
  }

  /** Stands in for DNS. It knows one name, and parses IP addresses. */
  private static List<InetAddress> resolve(String host) throws UnknownHostException {
    if (host.equals("localhost")) {
      return List.of(InetAddress.getLoopbackAddress());
    }
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return List.of(InetAddress.getByAddress(address));
  }

  @ParameterizedTest
  @CsvSource({
    "quarkus.http.host=127.0.0.1, THIS_MACHINE",
    "quarkus.http.host=localhost, THIS_MACHINE",
    "quarkus.http.host=::1, THIS_MACHINE",
    "quarkus.http.host=127.0.0.1 muster.access.tokens-on-loopback=true, TOKENS",
    "quarkus.http.host=127.0.0.1 muster.access.first-token=t, TOKENS",
    "quarkus.http.host=127.0.0.1 muster.access.first-token-file=t, TOKENS",
    "quarkus.http.host=127.0.0.1 muster.access.first-token=, THIS_MACHINE",
    "quarkus.http.host=::1 muster.access.first-token=t muster.access.tokens-on-loopback=false,"
        + " THIS_MACHINE",
    "quarkus.http.host=127.0.0.1 muster.insecure.no-tokens=true, EVERYBODY",
    "quarkus.http.host=0.0.0.0 muster.insecure.plain-http=true, TOKENS",
    "quarkus.http.host=0.0.0.0 quarkus.http.insecure-requests=disabled, TOKENS",
    "muster.insecure.plain-http=true, TOKENS",
    "quarkus.http.host=10.0.0.1 muster.insecure.plain-http=true muster.insecure.no-tokens=true,"
        + " EVERYBODY",
  })
  void authenticationModeDependsOnBindAddress(String settings, AuthenticationMode mode) {
    assertEquals(mode, mode(settings));
  }

  /** A listener without authentication must not expose local-only data to the network. */
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, THIS_MACHINE, true",
    "0.0.0.0, THIS_MACHINE, false",
    "10.0.0.1, THIS_MACHINE, false",
    "127.0.0.1, TOKENS, false",
    "0.0.0.0, EVERYBODY, true",
  })
  void anonymousAccessDependsOnListenerAddress(
      String address, AuthenticationMode mode, boolean trusted) {
    assertEquals(trusted, Exposure.trustsAnonymousClientsAt(address, mode));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "quarkus.http.host=0.0.0.0",
        "quarkus.http.host=10.0.0.1 quarkus.http.insecure-requests=redirect",
        "quarkus.http.host=10.0.0.1 muster.insecure.no-tokens=true",
        "quarkus.http.host=no-such-name.invalid",
      })
  void exposedPlainHttpRequiresOptIn(String settings) {
    CannotStartException error = assertThrows(CannotStartException.class, () -> mode(settings));
    assertEquals(StartFailures.CONFIGURATION, error.exitCode());
    assertTrue(error.getMessage().contains("muster.insecure.plain-http=true"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "muster.cluster.members=n1@127.0.0.1:1, true",
    "muster.cluster.members=n1@10.0.0.1:1, false",
    "muster.cluster.members=n1@10.0.0.1:1 muster.insecure.plain-members=true, true"
  })
  void singleNodeOpensClusterPortOnlyIfAllowed(String settings, boolean opens) {
    MusterConfig muster = TestConfig.of(settings).muster();
    RaftConfig raft = ClusterMembers.raftConfig(muster, MemberAddressTest.ADDRESS);
    Exposure.checkClusterPort(raft, muster);
    assertEquals(opens, raft.hasClusterPort());
  }

  @ParameterizedTest
  @CsvSource({
    "'', true", // A single node opens no cluster port.
    "muster.cluster.members=n1@127.0.0.1:1;n2@127.0.0.1:2;n3@127.0.0.1:3, true",
    "muster.cluster.members=n1@10.0.0.1:1;n2@10.0.0.2:1;n3@10.0.0.3:1, false",
    "muster.cluster.members=n1@127.0.0.1:1;n2@127.0.0.1:2;n3@127.0.0.1:3"
        + " muster.cluster.bind-address=0.0.0.0, false",
    "muster.cluster.members=n1@10.0.0.1:1;n2@10.0.0.2:1;n3@10.0.0.3:1"
        + " muster.insecure.plain-members=true, true",
    "muster.cluster.members=n1@10.0.0.1:1;n2@10.0.0.2:1;n3@10.0.0.3:1"
        + " muster.cluster.tls.certificate=a muster.cluster.tls.key=b muster.cluster.tls.ca=c,"
        + " true",
  })
  void exposedClusterPortWithoutTlsRequiresOptIn(String settings, boolean starts) {
    MusterConfig muster = TestConfig.of(settings.replace(';', ',')).muster();
    RaftConfig raft = ClusterMembers.raftConfig(muster, MemberAddressTest.ADDRESS);
    if (starts) {
      Exposure.checkClusterPort(raft, muster);
    } else {
      CannotStartException error =
          assertThrows(CannotStartException.class, () -> Exposure.checkClusterPort(raft, muster));
      assertEquals(StartFailures.CONFIGURATION, error.exitCode());
      assertTrue(error.getMessage().contains("muster.insecure.plain-members=true"));
    }
  }
}
