package dev.muster.store.raft.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.tls.TestAuthority.Wish;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenewedCredentialsTest {
  private static final TestAuthority CA = new TestAuthority("ca");
  private static final TestAuthority ANOTHER = new TestAuthority("another");
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;

  /** By default, cert-manager writes RSA keys in PKCS#1. */
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void keysOfBothKindsAreRead(String algorithm) {
    Wish wish = new Wish("any", DAY, algorithm, List.of());
    RenewedCredentials credentials = RenewedCredentials.of(CA.issue(directory, wish, CA));
    assertTrue(credentials.current().toString().contains("CN=member"));
  }

  @Test
  void whatTheOthersWouldRefuseIsRefusedAtTheStart() throws Exception {
    refused("of another CA", "unable to find valid", CA.issue(directory, Wish.MEMBER, ANOTHER));
    refused(
        "expired",
        "NotAfter",
        CA.issue(directory, new Wish("any", DAY.negated(), "EC", List.of()), CA));
    refused(
        "for servers only",
        "client authentication",
        CA.issue(
            directory, new Wish("any", DAY, "EC", List.of(KeyPurposeId.id_kp_serverAuth)), CA));
    refused("without the name", "elsewhere", named(CA.issue(directory), "elsewhere.test"));

    Path key = CA.issue(directory.resolve("other")).key();
    MemberFiles files = CA.issue(directory);
    refused(
        "with another key",
        "signature",
        new MemberFiles(files.certificate(), key, files.ca(), null));
  }

  @Test
  void whatCannotBeReadIsNamed() throws Exception {
    MemberFiles files = CA.issue(directory);
    Path garbage = Files.writeString(directory.resolve("garbage"), "no PEM");
    Path nowhere = directory.resolve("nowhere");
    refused("key", "garbage", new MemberFiles(files.certificate(), garbage, files.ca(), null));
    refused("ca", "tls.ca", new MemberFiles(files.certificate(), files.key(), garbage, null));
    refused("none", "nowhere", new MemberFiles(nowhere, files.key(), files.ca(), null));
  }

  @Test
  void theNameIsLookedAt() {
    RenewedCredentials.of(named(CA.issue(directory), TestAuthority.MEMBERS));
  }

  @Test
  void renewedFilesAreTakenOnceAllOfThemAreThere() throws Exception {
    RenewedCredentials credentials = RenewedCredentials.of(CA.issue(directory));
    Credentials first = credentials.current();
    credentials.look();
    credentials.look();
    assertSame(first, credentials.current());

    Path renewed = CA.issue(directory.resolve("renewed")).certificate();
    byte[] key = Files.readAllBytes(renewed.resolveSibling("tls.key"));
    Files.write(directory.resolve("tls.crt"), Files.readAllBytes(renewed));
    credentials.look(); // The key still belongs to the old certificate.
    Files.write(directory.resolve("tls.key"), key);
    credentials.look();
    assertSame(first, credentials.current());
    credentials.look();
    assertNotSame(first, credentials.current());
  }

  @Test
  void brokenFilesLeaveTheOldOnesInPlaceAndAreToldOfOnce() throws Exception {
    RenewedCredentials credentials = RenewedCredentials.of(CA.issue(directory));
    Credentials first = credentials.current();
    try (Listener log = new Listener()) {
      Files.writeString(directory.resolve("tls.crt"), "corrupt");
      for (int i = 0; i < 5; i++) {
        credentials.look();
      }
      assertSame(first, credentials.current());
      assertEquals(1, log.told.size(), log.told::toString);

      Files.delete(directory.resolve("tls.crt"));
      for (int i = 0; i < 5; i++) {
        credentials.look();
      }
      assertSame(first, credentials.current());
      assertEquals(2, log.told.size(), log.told::toString);

      CA.issue(directory);
      credentials.look();
      credentials.look();
      assertNotSame(first, credentials.current());
    }
  }

  @Test
  void aCertificateThatNobodyRenewsIsToldOfBeforeItsEnd() throws Exception {
    RenewedCredentials credentials = RenewedCredentials.of(CA.issue(directory));
    try (Listener log = new Listener()) {
      credentials.look(Instant.now());
      assertEquals(List.of(), log.told);
      for (int i = 0; i < 5; i++) {
        credentials.look(Instant.now().plus(DAY).minusSeconds(60));
      }
      assertEquals(1, log.told.size(), log.told::toString);
      assertTrue(log.told.get(0).contains("has not been renewed"), log.told::toString);
    }
  }

  private static MemberFiles named(MemberFiles files, String name) {
    return new MemberFiles(files.certificate(), files.key(), files.ca(), name);
  }

  private static void refused(String what, String said, MemberFiles files) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> RenewedCredentials.of(files), what);
    assertTrue(
        refused.getMessage().contains(said) && refused.getMessage().contains("muster.cluster.tls"),
        () -> what + ": " + refused.getMessage());
  }

  /** Captures log messages. */
  private static final class Listener extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(RenewedCredentials.class.getName());
    private final List<String> told = new ArrayList<>();

    Listener() {
      logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord line) {
      told.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      logger.removeHandler(this);
    }
  }
}
