package dev.muster.boot.nativeimage;

import java.util.List;

/**
 * Limits the SSH client's use of Bouncy Castle to Ed25519, which it takes from no other provider.
 * The executable has the JDK's implementations of all other algorithms, and cannot verify a
 * provider of ciphers at run time.
 */
final class SshCryptography {
  static final List<String> REGISTRARS =
      List.of(
          "org.apache.sshd.common.util.security.SunJCESecurityProviderRegistrar",
          "org.apache.sshd.common.util.security.bouncycastle.BouncyCastleSecurityProviderRegistrar");

  private SshCryptography() {}

  static void configure() {
    String prefix = "org.apache.sshd.security.";
    System.setProperty(prefix + "registrars", String.join(",", REGISTRARS));
    System.setProperty(prefix + "provider.BC.supportAll", "none");
    System.setProperty(prefix + "provider.BC.KeyFactory", "Ed25519,EdDSA");
    System.setProperty(prefix + "provider.BC.Signature", "Ed25519,EdDSA");
  }
}
