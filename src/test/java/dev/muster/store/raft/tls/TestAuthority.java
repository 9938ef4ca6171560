package dev.muster.store.raft.tls;

import java.io.IOException;
import java.io.Writer;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA generated for each test run, so that no checked-in certificate can expire. */
public final class TestAuthority {
  /** The DNS name in member certificates. */
  public static final String MEMBERS = "members.muster.test";

  private static final SecureRandom RANDOM = new SecureRandom();

  private final X500Name name;
  private final KeyPair keys;
  private final X509Certificate certificate;

  public TestAuthority(String name) {
    this.name = new X500Name("CN=" + name);
    try {
      keys = generateKeys("EC");
      X509v3CertificateBuilder builder = builder(this.name, keys, Duration.ofDays(1));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      certificate = sign(builder);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The properties of a certificate to issue. */
  public record CertificateSpec(
      String dnsName, Duration validity, String algorithm, List<KeyPurposeId> purposes) {
    public static final CertificateSpec MEMBER =
        new CertificateSpec(MEMBERS, Duration.ofDays(1), "EC", List.of());
  }

  /**
   * Writes a member's files under cert-manager's names, replacing existing ones one at a time.
   *
   * @param trusted the CAs that the member trusts
   */
  public MemberTlsFiles issue(Path directory, CertificateSpec spec, TestAuthority... trusted) {
    try {
      Files.createDirectories(directory);
      KeyPair member = generateKeys(spec.algorithm);
      X509v3CertificateBuilder builder = builder(new X500Name("CN=member"), member, spec.validity);
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(new GeneralName(GeneralName.dNSName, spec.dnsName)));
      if (!spec.purposes.isEmpty()) {
        builder.addExtension(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(spec.purposes.toArray(new KeyPurposeId[0])));
      }
      Object[] trustedCertificates = new Object[trusted.length];
      for (int i = 0; i < trusted.length; i++) {
        trustedCertificates[i] = trusted[i].certificate;
      }
      return new MemberTlsFiles(
          write(directory.resolve("tls.crt"), sign(builder)),
          write(
              directory.resolve("tls.key"),
              spec.algorithm.equals("RSA")
                  ? member.getPrivate() // as PKCS#1
                  : new JcaPKCS8Generator(member.getPrivate(), null)),
          write(directory.resolve("ca.crt"), trustedCertificates),
          null);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Writes the files of a member that trusts this CA. */
  public MemberTlsFiles issue(Path directory) {
    return issue(directory, CertificateSpec.MEMBER, this);
  }

  /** Returns a client context that trusts this CA and has no certificate. */
  public SSLContext trusted() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", certificate);
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trusted.getTrustManagers(), null);
    return context;
  }

  private static KeyPair generateKeys(String algorithm) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(algorithm.equals("EC") ? 256 : 2048);
    return generator.generateKeyPair();
  }

  private X509v3CertificateBuilder builder(X500Name subject, KeyPair owner, Duration validity) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        name,
        new BigInteger(64, RANDOM),
        Date.from(now.minus(Duration.ofDays(2))),
        Date.from(now.plus(validity)),
        subject,
        owner.getPublic());
  }

  private X509Certificate sign(X509v3CertificateBuilder builder)
      throws CertIOException, GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(
                  new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static Path write(Path file, Object... objects) throws IOException {
    Path next = file.resolveSibling("next");
    try (Writer out = Files.newBufferedWriter(next);
        JcaPEMWriter pem = new JcaPEMWriter(out)) {
      for (Object object : objects) {
        pem.writeObject(object);
      }
    }
    return Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
  }
}
