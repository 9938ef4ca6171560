package dev.muster.discovery.health.probe;

import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A self-signed certificate, with its key. */
public final class Certificates {
  public static final char[] PASSWORD = "password".toCharArray();

  private final KeyStore keys;

  private Certificates(KeyStore keys) {
    this.keys = keys;
  }

  /**
   * Generates a certificate, and writes it to a PKCS #12 file in the directory.
   *
   * @param names in keytool's syntax, such as {@code dns:web.example.org,ip:127.0.0.1}; the first
   *     is also the subject
   */
  public static Certificates of(Path directory, String names) throws Exception {
    Path file = directory.resolve(names.replaceAll("[^a-z0-9]", "_") + ".p12");
    String subject = names.replaceAll("^[a-z]+:|,.*", "");
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    Certificate[] chain = {selfSigned(pair, new X500Name("CN=" + subject), names)};
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry("server", pair.getPrivate(), PASSWORD, chain);
    try (OutputStream out = Files.newOutputStream(file)) {
      keys.store(out, PASSWORD);
    }
    return new Certificates(keys);
  }

  private static Certificate selfSigned(KeyPair pair, X500Name subject, String names)
      throws Exception {
    GeneralName[] alternatives =
        Stream.of(names.split(",")).map(Certificates::parseName).toArray(GeneralName[]::new);
    Instant now = Instant.now();
    X509CertificateHolder certificate =
        new JcaX509v3CertificateBuilder(
                subject,
                new BigInteger(64, new SecureRandom()),
                Date.from(now),
                Date.from(now.plus(Duration.ofDays(3650))),
                subject,
                pair.getPublic())
            .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives))
            .addExtension(Extension.basicConstraints, false, new BasicConstraints(true))
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
    return new JcaX509CertificateConverter().getCertificate(certificate);
  }

  private static GeneralName parseName(String name) {
    String[] parts = name.split(":", 2);
    int type =
        switch (parts[0]) {
          case "dns" -> GeneralName.dNSName;
          case "ip" -> GeneralName.iPAddress;
          case "uri" -> GeneralName.uniformResourceIdentifier;
          default -> throw new IllegalArgumentException("Unknown type of name: " + name);
        };
    return new GeneralName(type, parts[1]);
  }

  public KeyStore keys() {
    return keys;
  }

  public String certificate() throws GeneralSecurityException {
    return pem("CERTIFICATE", keys.getCertificate("server").getEncoded());
  }

  public String key() throws GeneralSecurityException {
    return pem("PRIVATE KEY", keys.getKey("server", PASSWORD).getEncoded());
  }

  private static String pem(String label, byte[] bytes) {
    String base64 =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }
}
