package dev.muster.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.certificate.Certificates;
import dev.muster.certificate.Pem;
import dev.muster.certificate.Validity;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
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

  /** This CA and those above it, up to the root if that is known. */
  private final List<X509Certificate> chain;

  Authority(List<X509Certificate> chain, Key key) {
    this.chain = chain;
    this.certificate = chain.get(0);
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
   * Issues a certificate that lasts for the lifetime, or until this CA expires. The certificates of
   * all intermediate CAs follow it, because clients may trust only the root.
   *
   * @throws IllegalArgumentException if a CA's name constraints exclude the certificate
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
    // Java applies name constraints to a common name that could be a host name, so this has spaces.
    var subject = new X500Name("CN=Muster node " + name);
    var issued =
        new StringBuilder(
            sign(describe(subject, owner, extensions, now, end), issuer.getSubject(), key));
    requirePermittedNames(Certificates.parse(issued.toString().getBytes(UTF_8)).get(0), now);
    for (X509Certificate each : chain) {
      if (!isRoot(each)) {
        issued.append(Pem.encode(LABEL, each.getEncoded()));
      }
    }
    return issued.toString();
  }

  static boolean isRoot(X509Certificate ca) {
    return ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal());
  }

  private void requirePermittedNames(X509Certificate issued, Instant now)
      throws GeneralSecurityException {
    // Java ignores the constraints of a trust anchor. Other clients do not, so the root is checked.
    X509Certificate last = chain.get(chain.size() - 1);
    List<X509Certificate> path = new ArrayList<>(List.of(issued));
    path.addAll(isRoot(last) ? chain : chain.subList(0, chain.size() - 1));
    var trust = new PKIXParameters(Set.of(new TrustAnchor(last, null)));
    trust.setRevocationEnabled(false);
    trust.setDate(Date.from(now));
    try {
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), trust);
    } catch (CertPathValidatorException rejected) {
      // Other faults of the chain matter only to clients that do not trust the issuing CA itself.
      if (rejected.getReason() == PKIXReason.INVALID_NAME && rejected.getIndex() == 0) {
        throw new IllegalArgumentException(
            "The name constraints of the CA %s do not permit a certificate for %s. Use names that it permits, or another CA."
                .formatted(
                    certificate.getSubjectX500Principal(),
                    issued.getSubjectAlternativeNames().stream().map(each -> each.get(1)).toList()),
            rejected);
      }
    }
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
