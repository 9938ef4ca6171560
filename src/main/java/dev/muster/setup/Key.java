package dev.muster.setup;

import dev.muster.certificate.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * An EC or RSA private key with its public key.
 *
 * <p>The JDK generates keys and signs. Bouncy Castle is used only through its plain classes,
 * because the native executable does not have its provider's algorithms.
 */
final class Key {
  private static final String LABEL = "PRIVATE KEY";

  private final PrivateKey privateKey;
  private final SubjectPublicKeyInfo publicKey;

  private Key(PrivateKey privateKey, SubjectPublicKeyInfo publicKey) {
    this.privateKey = privateKey;
    this.publicKey = publicKey;
  }

  /** Returns the PEM text of a new P-256 key. */
  static String generate() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return Pem.encode(LABEL, generator.generateKeyPair().getPrivate().getEncoded());
  }

  /** Parses an unencrypted PKCS #8 key. The format may omit the public key, so it is computed. */
  static Key parse(String pem) throws IOException, GeneralSecurityException {
    byte[] der = Pem.decode(LABEL, pem).orElseThrow(InvalidKeyException::new);
    AlgorithmIdentifier algorithm = PrivateKeyInfo.getInstance(der).getPrivateKeyAlgorithm();
    var encoded = new PKCS8EncodedKeySpec(der);
    if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
      var rsa = (RSAPrivateCrtKey) KeyFactory.getInstance("RSA").generatePrivate(encoded);
      var numbers = new RSAPublicKey(rsa.getModulus(), rsa.getPublicExponent());
      return new Key(rsa, new SubjectPublicKeyInfo(algorithm, numbers));
    }
    var ec = (ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(encoded);
    var curve =
        ECNamedCurveTable.getByOID(ASN1ObjectIdentifier.getInstance(algorithm.getParameters()));
    byte[] point = curve.getG().multiply(ec.getS()).getEncoded(false);
    return new Key(ec, new SubjectPublicKeyInfo(algorithm, point));
  }

  SubjectPublicKeyInfo publicKey() {
    return publicKey;
  }

  boolean belongsTo(X509Certificate certificate) {
    return SubjectPublicKeyInfo.getInstance(certificate.getPublicKey().getEncoded())
        .getPublicKeyData()
        .equals(publicKey.getPublicKeyData());
  }

  AlgorithmIdentifier signatureAlgorithm() {
    return privateKey instanceof ECPrivateKey
        ? new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256)
        : new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption, DERNull.INSTANCE);
  }

  byte[] sign(byte[] content) throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            privateKey instanceof ECPrivateKey ? "SHA256withECDSA" : "SHA256withRSA");
    signature.initSign(privateKey);
    signature.update(content);
    return signature.sign();
  }
}
