package dev.muster.gitsource.git;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.apache.sshd.common.util.security.SecurityUtils;

/** Parses SSH keys. Errors state the violated rule and never quote a key. */
public final class SshKeys {
  /** A line of {@code known_hosts} or of a public key file. Markers such as @revoked do not fit. */
  private static final Pattern HOST_KEY =
      Pattern.compile("(?:[^@\\s]\\S*\\s+)??((?:ssh|ecdsa)-\\S+)\\s+(AAAA\\S+).*");

  private static final String HOST_KEYS_RULE =
      "must have the SSH server's public keys, one per line, as ssh-keyscan prints them";
  private static final String PRIVATE_KEY_RULE =
      "must be an Ed25519, ECDSA or RSA private key in OpenSSH or PEM format, without a passphrase";

  private SshKeys() {}

  /** Returns the key pair of a private key, or throws {@link IllegalArgumentException}. */
  public static KeyPair privateKey(String text) {
    try {
      var stream = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
      return SecurityUtils.loadKeyPairIdentities(null, NamedResource.ofName("key"), stream, null)
          .iterator()
          .next();
    } catch (IOException | GeneralSecurityException | RuntimeException malformed) {
      throw new IllegalArgumentException(PRIVATE_KEY_RULE);
    }
  }

  /** Returns at least one public key, or throws {@link IllegalArgumentException}. */
  public static List<PublicKey> hostKeys(String text) {
    List<PublicKey> keys =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(SshKeys::hostKey)
            .toList();
    if (keys.isEmpty()) {
      throw new IllegalArgumentException(HOST_KEYS_RULE);
    }
    return keys;
  }

  private static PublicKey hostKey(String line) {
    Matcher key = HOST_KEY.matcher(line);
    if (!key.matches()) {
      throw new IllegalArgumentException(HOST_KEYS_RULE);
    }
    try {
      return PublicKeyEntry.parsePublicKeyEntry(key.group(1) + " " + key.group(2))
          .resolvePublicKey(null, null, PublicKeyEntryResolver.FAILING);
    } catch (IOException | GeneralSecurityException | RuntimeException malformed) {
      throw new IllegalArgumentException(HOST_KEYS_RULE, malformed);
    }
  }
}
