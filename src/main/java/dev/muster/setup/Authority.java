package dev.muster.setup;

import dev.muster.certificate.Pem;
import dev.muster.certificate.Validity;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;

/** A CA that issues certificates as PEM text. */
final class Authority {
  private static final Duration OWN_LIFETIME = Duration.ofDays(3_650);

  /** A certificate is valid at once, even on a host whose clock is behind by this much. */
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  private static final String LABEL = "CERTIFICATE";
  private static final int SERIAL_BITS = 127;
  private static final int KEY_ID_BYTES = 20;

  private final X509Certificate certificate;
  private final Key key;

  Authority(X509Certificate certificate, Key key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Returns the self-signed certificate of a new CA. */
  static String create(String name, Key key, Instant now)
      throws IOException, GeneralSecurityException {
    var extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
    extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    var subject = new X500Name("CN=" + name);
    return sign(describe(subject, key, extensions, now, now.plus(OWN_LIFETIME)), subject, key);
  }

  Instant expires() {
    return Validity.of(certificate).end();
  }

  /**
   * Issues a certificate that lasts for the lifetime, or until this CA expires. The certificate of
   * an intermediate CA follows it, because clients may trust only the root.
   */
  String issue(
      String name,
      Key owner,
      Collection<GeneralName> hosts,
      List<KeyPurposeId> purposes,
      Instant now,
      Duration lifetime)
      throws IOException, GeneralSecurityException {
    Certificate issuer = Certificate.getInstance(certificate.getEncoded());
    var extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    extensions.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
    extensions.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(hosts.toArray(GeneralName[]::new)));
    var issuerKey = SubjectKeyIdentifier.fromExtensions(issuer.getTBSCertificate().getExtensions());
    if (issuerKey != null) {
      extensions.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(issuerKey.getKeyIdentifier()));
    }
    Instant wanted = now.plus(lifetime);
    Instant end = wanted.isBefore(expires()) ? wanted : expires();
    String issued =
        sign(
            describe(new X500Name("CN=" + name), owner, extensions, now, end),
            issuer.getSubject(),
            key);
    boolean isRoot = issuer.getSubject().equals(issuer.getIssuer());
    return isRoot ? issued : issued + Pem.encode(LABEL, certificate.getEncoded());
  }

  /** Returns the addresses and names for which a certificate is valid. */
  static List<GeneralName> hostsOf(X509Certificate issued) throws GeneralSecurityException {
    Extensions all =
        Certificate.getInstance(issued.getEncoded()).getTBSCertificate().getExtensions();
    GeneralNames names = GeneralNames.fromExtensions(all, Extension.subjectAlternativeName);
    return names == null ? List.of() : List.of(names.getNames());
  }

  private static V3TBSCertificateGenerator describe(
      X500Name subject, Key owner, ExtensionsGenerator extensions, Instant now, Instant end)
      throws IOException, GeneralSecurityException {
    // The key's identifier follows the first method of RFC 7093.
    byte[] digest =
        MessageDigest.getInstance("SHA-256")
            .digest(owner.publicKey().getPublicKeyData().getBytes());
    extensions.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new SubjectKeyIdentifier(Arrays.copyOf(digest, KEY_ID_BYTES)));
    var content = new V3TBSCertificateGenerator();
    content.setSerialNumber(
        new ASN1Integer(new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE)));
    content.setSubject(subject);
    content.setSubjectPublicKeyInfo(owner.publicKey());
    content.setStartDate(new Time(Date.from(now.minus(CLOCK_SKEW))));
    content.setEndDate(new Time(Date.from(end)));
    content.setExtensions(extensions.generate());
    return content;
  }

  private static String sign(V3TBSCertificateGenerator content, X500Name issuer, Key issuerKey)
      throws IOException, GeneralSecurityException {
    content.setIssuer(issuer);
    content.setSignature(issuerKey.signatureAlgorithm());
    TBSCertificate signed = content.generateTBSCertificate();
    var signature = new DERBitString(issuerKey.sign(signed.getEncoded(ASN1Encoding.DER)));
    var whole = new DERSequence(new ASN1Encodable[] {signed, signed.getSignature(), signature});
    return Pem.encode(LABEL, whole.getEncoded(ASN1Encoding.DER));
  }
}
