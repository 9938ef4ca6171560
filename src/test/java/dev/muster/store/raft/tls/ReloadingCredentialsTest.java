package dev.muster.store.raft.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.tls.TestAuthority.CertificateSpec;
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

class ReloadingCredentialsTest {
  private static final TestAuthority CA = new TestAuthority("ca");
  private static final TestAuthority ANOTHER = new TestAuthority("another");
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;

  /** By default, cert-manager writes RSA keys in PKCS#1. */
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void readsRsaAndEcKeys(String algorithm) {
    CertificateSpec spec = new CertificateSpec("any", DAY, algorithm, List.of());
    ReloadingCredentials credentials = ReloadingCredentials.of(CA.issue(directory, spec, CA));
    assertTrue(credentials.current().toString().contains("CN=member"));
  }

  @Test
  void rejectsAtStartupWhatOtherMembersWouldReject() throws Exception {
    assertRejected(
        "of another CA",
        "unable to find valid",
        CA.issue(directory, CertificateSpec.MEMBER, ANOTHER));
    assertRejected(
        "expired",
        "NotAfter",
        CA.issue(directory, new CertificateSpec("any", DAY.negated(), "EC", List.of()), CA));
    assertRejected(
        "for servers only",
        "client authentication",
        CA.issue(
            directory,
            new CertificateSpec("any", DAY, "EC", List.of(KeyPurposeId.id_kp_serverAuth)),
            CA));
    assertRejected(
        "without the name", "elsewhere", withRequiredName(CA.issue(directory), "elsewhere.test"));

    Path key = CA.issue(directory.resolve("other")).key();
    MemberTlsFiles files = CA.issue(directory);
    assertRejected(
        "with another key",
        "signature",
        new MemberTlsFiles(files.certificate(), key, files.ca(), null));
  }

  @Test
  void namesUnreadableFile() throws Exception {
    MemberTlsFiles files = CA.issue(directory);
    Path garbage = Files.writeString(directory.resolve("garbage"), "no PEM");
    Path nowhere = directory.resolve("nowhere");
    assertRejected(
        "key", "garbage", new MemberTlsFiles(files.certificate(), garbage, files.ca(), null));
    assertRejected(
        "ca", "tls.ca", new MemberTlsFiles(files.certificate(), files.key(), garbage, null));
    assertRejected("none", "nowhere", new MemberTlsFiles(nowhere, files.key(), files.ca(), null));
  }

  @Test
  void acceptsCertificateWithRequiredName() {
    ReloadingCredentials.of(withRequiredName(CA.issue(directory), TestAuthority.MEMBERS));
  }

  @Test
  void reloadsOnceAllFilesAreStable() throws Exception {
    ReloadingCredentials credentials = ReloadingCredentials.of(CA.issue(directory));
    TlsCredentials first = credentials.current();
    credentials.checkFiles();
    credentials.checkFiles();
    assertSame(first, credentials.current());

    Path renewed = CA.issue(directory.resolve("renewed")).certificate();
    byte[] key = Files.readAllBytes(renewed.resolveSibling("tls.key"));
    Files.write(directory.resolve("tls.crt"), Files.readAllBytes(renewed));
    credentials.checkFiles(); // The key still belongs to the old certificate.
    Files.write(directory.resolve("tls.key"), key);
    credentials.checkFiles();
    assertSame(first, credentials.current());
    credentials.checkFiles();
    assertNotSame(first, credentials.current());
  }

  @Test
  void keepsCredentialsAndLogsOnceWhenFilesBreak() throws Exception {
    ReloadingCredentials credentials = ReloadingCredentials.of(CA.issue(directory));
    TlsCredentials first = credentials.current();
    try (LogCapture log = new LogCapture()) {
      Files.writeString(directory.resolve("tls.crt"), "corrupt");
      for (int i = 0; i < 5; i++) {
        credentials.checkFiles();
      }
      assertSame(first, credentials.current());
      assertEquals(1, log.messages.size(), log.messages::toString);

      Files.delete(directory.resolve("tls.crt"));
      for (int i = 0; i < 5; i++) {
        credentials.checkFiles();
      }
      assertSame(first, credentials.current());
      assertEquals(2, log.messages.size(), log.messages::toString);

      CA.issue(directory);
      credentials.checkFiles();
      credentials.checkFiles();
      assertNotSame(first, credentials.current());
    }
  }

  @Test
  void logsOverdueRenewalBeforeExpiry() throws Exception {
    ReloadingCredentials credentials = ReloadingCredentials.of(CA.issue(directory));
    try (LogCapture log = new LogCapture()) {
      credentials.checkFiles(Instant.now());
      assertEquals(List.of(), log.messages);
      for (int i = 0; i < 5; i++) {
        credentials.checkFiles(Instant.now().plus(DAY).minusSeconds(60));
      }
      assertEquals(1, log.messages.size(), log.messages::toString);
      assertTrue(log.messages.get(0).contains("has not been renewed"), log.messages::toString);
    }
  }

  private static MemberTlsFiles withRequiredName(MemberTlsFiles files, String name) {
    return new MemberTlsFiles(files.certificate(), files.key(), files.ca(), name);
  }

  private static void assertRejected(
      String description, String expectedText, MemberTlsFiles files) {
    IllegalArgumentException rejected =
        assertThrows(
            IllegalArgumentException.class, () -> ReloadingCredentials.of(files), description);
    assertTrue(
        rejected.getMessage().contains(expectedText)
            && rejected.getMessage().contains("muster.cluster.tls"),
        () -> description + ": " + rejected.getMessage());
  }

  private static final class LogCapture extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(ReloadingCredentials.class.getName());
    private final List<String> messages = new ArrayList<>();

    LogCapture() {
      logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord line) {
      messages.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      logger.removeHandler(this);
    }
  }
}
