package dev.muster.subscription;

import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Identifies a client by its unique name (null if it is anonymous), address and User-Agent. */
public record ClientIdentity(@Nullable String client, String address, String agent) {
  /** Describes valid names, for error messages. */
  public static final String NAME_RULE =
      "1 to "
          + SubscriberLimits.CLIENT_LENGTH_MAX
          + " printable ASCII characters, without spaces or slashes";

  private static final Pattern NAME =
      Pattern.compile("[!-.0-~]{1," + SubscriberLimits.CLIENT_LENGTH_MAX + "}");

  private static final int HASH_BYTES = 16;

  public ClientIdentity {
    if (client != null && !isName(client)) {
      throw new IllegalArgumentException("A client name must be " + NAME_RULE + ".");
    }
    address = shorten(address);
    agent = shorten(agent);
  }

  public static boolean isName(String client) {
    return NAME.matcher(client).matches();
  }

  /** Returns the value that identifies the client on all nodes: its name, if it has one. */
  ClientIdentity key() {
    return client == null ? this : new ClientIdentity(client, "", "");
  }

  /**
   * Truncates a text to {@link SubscriberLimits#TEXT_LENGTH_MAX} characters, ending in a hash of
   * the whole text. Without the hash, clients or queries with a common prefix would share an entry.
   */
  static String shorten(String text) {
    if (text.length() <= SubscriberLimits.TEXT_LENGTH_MAX) {
      return text;
    }
    String hash = HexFormat.of().formatHex(sha256(text), 0, HASH_BYTES);
    return text.substring(0, SubscriberLimits.TEXT_LENGTH_MAX - 1 - hash.length()) + "#" + hash;
  }

  private static byte[] sha256(String text) {
    return Sha256.of(text.getBytes(StandardCharsets.UTF_8));
  }
}
