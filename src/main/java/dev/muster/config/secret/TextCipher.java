package dev.muster.config.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts Spring Cloud Config's {@code {cipher}} values. A text may start with {@code
 * {key:alias}} and {@code {secret:password}} to select a key from a key store.
 */
public final class TextCipher {
  public static final String MARKER = "{cipher}";
  public static final TextCipher NONE = new TextCipher(null);

  /** Ends the selectors, so that a plaintext can start with a brace. */
  private static final String PLAIN = "{plain}";

  private static final Pattern SELECTOR = Pattern.compile("\\{(\\w++):([^{}]*+)}");

  private final @Nullable Locator locator;

  /** Config Server's {@code encrypt.rsa} settings. The salt is hexadecimal, or else any text. */
  public record RsaOptions(boolean oaep, String salt, boolean gcm) {
    byte[] saltBytes() {
      return salt.matches("(?:\\p{XDigit}{2})+")
          ? HexFormat.of().parseHex(salt)
          : salt.getBytes(UTF_8);
    }
  }

  /** A key and its encoding of ciphertexts. */
  interface Key {
    String encrypt(byte[] plain) throws GeneralSecurityException;

    byte[] decrypt(String text) throws GeneralSecurityException;

    default Optional<String> publicKey() {
      return Optional.empty();
    }
  }

  private interface Locator {
    Key locate(Map<String, String> selectors) throws GeneralSecurityException;
  }

  private record SymmetricKey(PasswordCipher cipher) implements Key {
    @Override
    public String encrypt(byte[] plain) throws GeneralSecurityException {
      return HexFormat.of().formatHex(cipher.encrypt(plain));
    }

    @Override
    public byte[] decrypt(String text) throws GeneralSecurityException {
      return cipher.decrypt(HexFormat.of().parseHex(text));
    }
  }

  /** A text split into its selectors and the rest. */
  private record ParsedText(Map<String, String> selectors, String prefix, String rest) {
    static ParsedText parse(String text) {
      Map<String, String> selectors = new LinkedHashMap<>();
      Matcher selector = SELECTOR.matcher(text);
      int end = 0;
      while (selector.region(end, text.length()).lookingAt()) {
        selectors.put(selector.group(1), selector.group(2));
        end = selector.end();
      }
      int start = end + (text.startsWith(PLAIN, end) ? PLAIN.length() : 0);
      return new ParsedText(selectors, text.substring(0, end), text.substring(start));
    }
  }

  private TextCipher(@Nullable Locator locator) {
    this.locator = locator;
  }

  /**
   * Creates a cipher from Config Server's {@code encrypt.key}: a password, or an RSA key as PEM.
   *
   * @param salt hexadecimal; applies only to a password
   */
  public static TextCipher ofKey(String text, String salt) throws GeneralSecurityException {
    Key key;
    if (text.contains("RSA PRIVATE KEY")) {
      key = new RsaCipher(RsaCipher.parse(text), new RsaOptions(false, "deadbeef", false));
    } else if (text.contains("-----BEGIN") || text.startsWith("ssh-rsa")) {
      throw new InvalidKeyException("A PEM key must have the type RSA PRIVATE KEY");
    } else {
      key = new SymmetricKey(new PasswordCipher(text, HexFormat.of().parseHex(salt), false));
    }
    return new TextCipher(selectors -> key);
  }

  /** Creates a cipher from the RSA keys in a key store. Fails if the default key is unusable. */
  public static TextCipher ofKeyStore(
      KeyStore store, String defaultAlias, String defaultSecret, RsaOptions options)
      throws GeneralSecurityException {
    // Reading a key is slow by design. Only successes are cached, so the store bounds the cache.
    Map<List<String>, Key> keys = new ConcurrentHashMap<>();
    Locator locator =
        selectors -> {
          String alias = selectors.getOrDefault("key", defaultAlias).toLowerCase(Locale.ROOT);
          String secret = selectors.getOrDefault("secret", defaultSecret);
          Key key = keys.get(List.of(alias, secret));
          if (key == null) {
            if (!(store.getKey(alias, secret.toCharArray()) instanceof RSAPrivateCrtKey rsa)) {
              throw new InvalidKeyException("The key store has no RSA key named '" + alias + "'");
            }
            key = new RsaCipher(rsa, options);
            keys.put(List.of(alias, secret), key);
          }
          return key;
        };
    var _ = locator.locate(Map.of());
    return new TextCipher(locator);
  }

  public boolean hasKey() {
    return locator != null;
  }

  /** Encrypts a text and keeps its selectors in front. Returns empty if they select no key. */
  public Optional<String> encrypt(String text) {
    ParsedText selected = ParsedText.parse(text);
    try {
      byte[] plain = selected.rest().getBytes(UTF_8);
      return Optional.of(selected.prefix() + locate(selected.selectors()).encrypt(plain));
    } catch (GeneralSecurityException unknownKey) {
      return Optional.empty();
    }
  }

  /** Decrypts the text after the {@link #MARKER}. Returns empty if no key can decrypt it. */
  public Optional<String> decrypt(String text) {
    ParsedText selected = ParsedText.parse(text);
    try {
      return Optional.of(new String(locate(selected.selectors()).decrypt(selected.rest()), UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  /** Returns the default key's public part in OpenSSH format, if it is an RSA key. */
  public Optional<String> publicKey() {
    try {
      return locate(Map.of()).publicKey();
    } catch (GeneralSecurityException noKey) {
      return Optional.empty();
    }
  }

  private Key locate(Map<String, String> selectors) throws GeneralSecurityException {
    if (locator == null) {
      throw new InvalidKeyException("No key is configured");
    }
    return locator.locate(selectors);
  }
}
