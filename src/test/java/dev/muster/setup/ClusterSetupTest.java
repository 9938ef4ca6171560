package dev.muster.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.certificate.Certificates;
import dev.muster.certificate.Pem;
import dev.muster.certificate.Validity;
import dev.muster.config.secret.KeyRing;
import dev.muster.store.raft.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class ClusterSetupTest {
  private static final String THREE = "n1@10.0.0.1 n2@N2.example.com:7801 n3@[fd00::3]";
  private static final String MEMBERS = "n1@10.0.0.1:7800,n2@n2.example.com:7801,n3@[fd00::3]:7800";

  @TempDir Path directory;
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");

  @Test
  void writesPrivateFilesThatTheServerCanUse() throws Exception {
    run(THREE, "*.example.com");

    for (String file : contents().keySet()) {
      var mode = Files.getPosixFilePermissions(directory.resolve(file));
      assertEquals("rw-------", PosixFilePermissions.toString(mode), file);
    }
    String id = KeyRing.of(directory.resolve("n3/master.keys"), null).currentId();
    assertTrue(String.valueOf(id).matches("key-\\p{XDigit}{8}"), id);
    assertTrue(read("first-token").matches("muster_admin_\\p{XDigit}{40}\n"));
    for (String node : List.of("n1", "n2", "n3")) {
      assertValid(node, "member");
      assertValid(node, "https");
      for (String shared : List.of("master.keys", "first-token", "member-ca.crt")) {
        assertEquals(read(shared), read(node + "/" + shared));
      }
      assertTrue(read(node + "/muster.env").contains("MEMBERS=" + MEMBERS + "\n"));
    }
    assertEquals(List.of("10.0.0.1", "*.example.com"), hosts("n1"));
    assertEquals(List.of("n2.example.com", "*.example.com"), hosts("n2"));
    assertEquals(List.of("fd00:0:0:0:0:0:0:3", "*.example.com"), hosts("n3"));
    assertTrue(read("admin.env").contains("https://n2.example.com:8443,https://[fd00::3]:8443"));
  }

  @Test
  void anHttpsCertificateDoesNotAdmitAMember() throws Exception {
    run(THREE);
    assertThrows(CertPathValidatorException.class, () -> validate("n1/https.crt", "member-ca.crt"));
  }

  @Test
  void aRepeatedRunWritesNothingAndNeedsNoSecret() throws Exception {
    run(THREE);
    delete("master.keys", "first-token", "member-ca.key", "https-ca.key", "n1/first-token");
    Files.writeString(directory.resolve("n1/muster.env"), "edited");
    Map<String, String> before = contents();
    assertEquals(List.of(), run(THREE).written());
    assertEquals(before, contents());
  }

  @Test
  void anAddedNodeJoinsWithTheSameCredentials() throws Exception {
    run(THREE, "muster.example.com");
    Map<String, String> before = contents();
    before.remove("nodes.properties");

    ClusterSetup.Result result = run("n4@10.0.0.4");

    assertTrue(contents().entrySet().containsAll(before.entrySet()));
    assertEquals(List.of(Node.parse("n4@10.0.0.4")), result.toInstall());
    assertEquals(result.toInstall(), result.toAdd());
    assertEquals(List.of(), result.warnings());
    assertValid("n4", "member");
    assertValid("n4", "https");
    assertEquals(List.of("10.0.0.4", "muster.example.com"), hosts("n4"));
    assertEquals(read("master.keys"), read("n4/master.keys"));
    assertFalse(Files.exists(directory.resolve("n4/first-token")));
    assertTrue(
        read("n4/muster.env").contains(MEMBERS + ",n4@10.0.0.4:7800\nMUSTER_CLUSTER_JOIN=true\n"));
  }

  @Test
  void anAddedNodeGetsTheSettingsThatAllOthersHave() throws Exception {
    run(THREE);
    String key = "MUSTER_SPRING_ENCRYPT_KEY=\"first line\nsecond line\"\n";
    for (String node : List.of("n1", "n2", "n3")) {
      String file = node + "/muster.env";
      Files.writeString(directory.resolve(file), read(file).replace("3g", "8g") + key);
    }

    assertEquals(List.of(), run("n4@10.0.0.4").warnings());

    assertEquals(
        """
        MUSTER_NODE_NAME=n4
        QUARKUS_HTTP_HOST=10.0.0.4
        MUSTER_CLUSTER_MEMBERS=%s,n4@10.0.0.4:7800
        MUSTER_CLUSTER_JOIN=true
        MUSTER_CREDENTIALS_DIR=/etc/muster/credentials
        MUSTER_BACKUP_DIR=/var/lib/muster/backups
        JAVA_OPTS=-Xmx8g
        %s\
        """
            .formatted(MEMBERS, key),
        read("n4/muster.env"));
  }

  @Test
  void anAddedNodeDoesNotGetTheAddressOfTheOnlyOther() throws Exception {
    run("n1@10.0.0.1");
    String added = "MUSTER_DNS_ENABLED=true\nMUSTER_DNS_ADDRESS=10.0.0.1\n";
    Files.writeString(directory.resolve("n1/muster.env"), read("n1/muster.env") + added);

    List<String> warnings = run("n2@10.0.0.2").warnings();

    assertTrue(read("n2/muster.env").endsWith("\nMUSTER_DNS_ENABLED=true\n"));
    assertTrue(warnings.get(0).contains("for MUSTER_DNS_ADDRESS."), warnings::toString);
  }

  @Test
  void namesTheSettingsThatAnAddedNodeLacks() throws Exception {
    run(THREE);
    String edited = read("n2/muster.env").replace("3g", "8g") + "# A=b\nMUSTER_CHECKS_ALLOW=::/0\n";
    Files.writeString(directory.resolve("n2/muster.env"), edited);

    List<String> warnings = run("n4@10.0.0.4").warnings();

    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("for JAVA_OPTS, MUSTER_CHECKS_ALLOW."), warnings::toString);
  }

  @Test
  void namesACopyOfTheMasterKeysThatHasMissedARotation() throws Exception {
    run("n1@10.0.0.1");
    String retired = read("master.keys");
    Files.writeString(directory.resolve("master.keys"), retired.replace("key-", "new-"));

    List<String> warnings = run("n2@10.0.0.2").warnings();

    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("n1/master.keys differs"), warnings::toString);
    assertEquals(retired, read("n1/master.keys"));
    assertEquals(read("master.keys"), read("n2/master.keys"));
  }

  @Test
  void aRenewalReplacesOnlyTheNodesCertificates() throws Exception {
    run("n1@10.0.0.1", "muster.example.com");
    now = now.plus(Duration.ofDays(100));
    assertEquals(List.of("n1/member.crt", "n1/https.crt"), renew().written());
    assertValid("n1", "member");
    assertValid("n1", "https");
    assertEquals(now.plus(Duration.ofDays(365)), Validity.of(certificate("n1/https.crt")).end());
    assertEquals(List.of("10.0.0.1", "muster.example.com"), hosts("n1"));
  }

  @Test
  void anyRunReplacesACertificateThatIsDue() throws Exception {
    run("n1@10.0.0.1");
    assertEquals(List.of("nodes.properties", "n1/https.crt"), run("", "lb.example.com").written());
    assertEquals(List.of("10.0.0.1", "lb.example.com"), hosts("n1"));

    Files.writeString(directory.resolve("n1/https.key"), Key.generate());
    assertEquals(List.of("n1/https.crt"), run("").written());
    assertValid("n1", "https");

    now = now.plus(Duration.ofDays(350));
    assertEquals(List.of("n1/member.crt", "n1/https.crt"), run("").written());
  }

  @Test
  void certificatesEndWithTheirCa() throws Exception {
    run("n1@10.0.0.1");
    now = now.plus(Duration.ofDays(3_600));
    assertEquals(2, renew().warnings().size());
    assertEquals(
        certificate("https-ca.crt").getNotAfter(), certificate("n1/https.crt").getNotAfter());
    now = now.plus(Duration.ofDays(100));
    assertTrue(assertThrows(IOException.class, this::renew).getMessage().contains("expired"));
  }

  /** Files are written in order, so deleting the last ones gives each state after a crash. */
  @Test
  void theSameCommandFinishesARunThatStoppedAfterAnyFile() throws Exception {
    for (String nodes : List.of("n1@10.0.0.1 n2@10.0.0.2", "n3@10.0.0.3")) {
      List<String> written = run(nodes).written();
      String settings = read(nodes.substring(0, 2) + "/muster.env");
      for (int kept = 0; kept < written.size(); kept++) {
        List<String> lost = written.subList(kept, written.size());
        if (lost.contains("nodes.properties") && nodes.startsWith("n3")) {
          continue; // The run had not changed anything.
        }
        delete(lost.toArray(String[]::new));
        Map<String, String> before = contents();

        assertEquals(lost, run(nodes).written());

        assertTrue(contents().entrySet().containsAll(before.entrySet()), lost::toString);
        assertEquals(settings, read(nodes.substring(0, 2) + "/muster.env"));
        assertEquals(read("master.keys"), read("n2/master.keys"));
        assertValid(nodes.substring(0, 2), "member");
        assertValid("n2", "https");
      }
    }
  }

  @Test
  void aFailedWriteLeavesNoTemporaryFile() throws Exception {
    Path obstacle = Files.createFile(directory.resolve("n2"));
    assertThrows(IOException.class, () -> run(THREE));
    assertFalse(contents().keySet().toString().contains(".tmp"));
    Files.delete(obstacle);
    assertEquals(3, run(THREE).toInstall().size());
    assertEquals(read("n1/master.keys"), read("n3/master.keys"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"master.keys", "member-ca.key", "https-ca.key", "member-ca.crt"})
  void aSecretThatWasPutAwayIsNotCreatedAgain(String file) throws Exception {
    run(THREE);
    delete(file);
    assertRefused(file + " is missing", "n4@10.0.0.4");
    delete("nodes.properties");
    assertRefused(file + " is missing", THREE + " n4@10.0.0.4");
  }

  @Test
  void anUnusableCaKeyIsNamed() throws Exception {
    run(THREE);
    Files.writeString(directory.resolve("https-ca.key"), read("member-ca.key"));
    assertRefused("https-ca.key is not the key of a CA", "n4@10.0.0.4");
    for (String label : List.of("PRIVATE KEY", "ENCRYPTED PRIVATE KEY")) {
      Files.writeString(directory.resolve("https-ca.key"), Pem.encode(label, new byte[] {1, 2}));
      assertRefused("https-ca.key is not an unencrypted", "n4@10.0.0.4");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.4, Write it as",
    "n4@fd00::4, Write it as",
    "../n4@10.0.0.4, Its name must be",
    "first-token@10.0.0.4, one of the cluster's files",
    "n4@10.0.0.256, not an IP address",
    "n4@10.0.4, not an IP address",
    "n4@a$b, not an IP address",
    "n4@0.0.0.0, Give the address",
    "n4@[::], Give the address",
    "n4@*.example.com, Give the address",
    "n4@10.0.0.4:65536, Its port must be",
    "n4@10.0.0.4:8443, HTTPS uses 8443",
    "n1@10.0.0.4, the same name",
    "N1@10.0.0.4, the same name",
    "n4@10.0.0.1:7801, the same host",
    "a@a b@b c@c d@d e@e f@f g@g h@h i@i j@j k@k l@l m@m n@n, can grow to 16",
  })
  void invalidNodesChangeNothing(String nodes, String cause) throws Exception {
    run(THREE);
    assertRefused(cause, nodes);
  }

  @Test
  void theAdviceForAMistypedAddressCorrectsAnAddedNode() throws Exception {
    run(THREE);
    run("n4@10.0.0.44");
    assertRefused("--remove n4", "n4@10.0.0.4");

    NodeRemoval.run(directory, "n4", now);
    run("n4@10.0.0.4");

    assertEquals(List.of("10.0.0.4"), hosts("n4"));
    assertTrue(read("n4/muster.env").contains(MEMBERS + ",n4@10.0.0.4:7800\n"));
  }

  @Test
  void aFirstRunNeedsOneToSevenNodes() throws Exception {
    assertRefused("has no cluster yet", "");
    assertRefused("at most 7", "a@a b@b c@c d@d e@e f@f g@g h@h");
  }

  @Test
  void issuesFromTheOperatorsRsaCa() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048); // The default size takes seconds to generate.
    byte[] der = generator.generateKeyPair().getPrivate().getEncoded();
    String key = Pem.encode("PRIVATE KEY", der);
    String ca = Authority.create("company", Key.parse(key), now);
    Files.writeString(directory.resolve("https-ca.key"), key);
    Files.writeString(directory.resolve("https-ca.crt"), ca);
    run(THREE);
    assertEquals(ca, read("https-ca.crt"));
    assertValid("n1", "https");
  }

  @Test
  void keepsACertificateFromAnotherCa(@TempDir Path other) throws Exception {
    run("n1@10.0.0.1");
    Path foreign = new TestAuthority("company").issue(other).certificate();
    Files.copy(foreign, directory.resolve("n1/https.crt"), StandardCopyOption.REPLACE_EXISTING);
    String member = read("n1/member.crt");

    List<String> warnings = renew().warnings();

    assertTrue(warnings.get(0).contains("n1/https.crt stays"), warnings::toString);
    assertEquals(Files.readString(foreign), read("n1/https.crt"));
    assertNotEquals(member, read("n1/member.crt"));
  }

  private ClusterSetup.Result run(String nodes, String... httpsNames) throws Exception {
    return ClusterSetup.run(
        directory,
        Stream.of(nodes.split(" ")).filter(node -> !node.isEmpty()).map(Node::parse).toList(),
        Stream.of(httpsNames).map(Host::new).toList(),
        false,
        now);
  }

  private ClusterSetup.Result renew() throws Exception {
    return ClusterSetup.run(directory, List.of(), List.of(), true, now);
  }

  private void assertRefused(String cause, String nodes) throws IOException {
    Map<String, String> before = contents();
    Exception refusal = assertThrows(Exception.class, () -> run(nodes));
    assertTrue(String.valueOf(refusal.getMessage()).contains(cause), refusal::toString);
    assertEquals(before, contents());
  }

  /** Checks that a node's certificate is from the cluster's CA, and that its key signs for it. */
  private void assertValid(String node, String kind) throws Exception {
    String file = node + "/" + kind;
    validate(file + ".crt", kind + "-ca.crt");
    var signature = Signature.getInstance("SHA256withECDSA");
    signature.initVerify(certificate(file + ".crt"));
    assertTrue(signature.verify(Key.parse(read(file + ".key")).sign(new byte[0])), file);
  }

  private void validate(String file, String caFile) throws Exception {
    var trust = new PKIXParameters(Set.of(new TrustAnchor(certificate(caFile), null)));
    trust.setRevocationEnabled(false);
    trust.setDate(Date.from(now));
    var path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate(file)));
    CertPathValidator.getInstance("PKIX").validate(path, trust);
  }

  private List<?> hosts(String node) throws Exception {
    return certificate(node + "/https.crt").getSubjectAlternativeNames().stream()
        .map(name -> name.get(1))
        .toList();
  }

  private X509Certificate certificate(String file) throws Exception {
    return Certificates.parse(Files.readAllBytes(directory.resolve(file))).get(0);
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private void delete(String... files) throws IOException {
    for (String file : files) {
      Files.delete(directory.resolve(file));
    }
  }

  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(directory.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }
}
