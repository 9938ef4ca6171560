package dev.muster.client;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority that writes PEM files into a directory. */
public final class TestCa {
  /** The files of a certificate for 127.0.0.1 or, if its name ends in ".test", for that name. */
  public record Issued(Path certificate, Path key) {}

  private final Path directory;
  private final KeyPair keys = generate("EC");
  private long serial;

  public TestCa(Path directory) throws Exception {
    this.directory = Files.createDirectories(directory);
    write(certificate(), sign("ca", keys));
  }

  public Path certificate() {
    return directory.resolve("ca.crt");
  }

  /** Issues a certificate with an EC key in PKCS #8 format. */
  public Issued issue(String name) throws Exception {
    return issue(name, "EC", true);
  }

  /** Issues a certificate. Without PKCS #8, the key has cert-manager's default format. */
  public Issued issue(String name, String algorithm, boolean isPkcs8) throws Exception {
    KeyPair subject = generate(algorithm);
    return new Issued(
        write(directory.resolve(name + ".crt"), sign(name, subject)),
        write(
            directory.resolve(name + ".key"),
            isPkcs8 ? new JcaPKCS8Generator(subject.getPrivate(), null) : subject.getPrivate()));
  }

  private Object sign(String name, KeyPair subject) throws Exception {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            new X500Name("CN=ca"),
            BigInteger.valueOf(++serial),
            Date.from(now.minus(Duration.ofDays(1))),
            Date.from(now.plus(Duration.ofDays(1))),
            new X500Name("CN=" + name),
            subject.getPublic())
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(subject == keys))
        .addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(
                name.endsWith(".test")
                    ? new GeneralName(GeneralName.dNSName, name)
                    : new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
  }

  private static KeyPair generate(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("RSA")) {
      generator.initialize(2048);
    }
    return generator.generateKeyPair();
  }

  private static Path write(Path file, Object content) throws IOException {
    try (JcaPEMWriter pem = new JcaPEMWriter(Files.newBufferedWriter(file))) {
      pem.writeObject(content);
    }
    return file;
  }
}
