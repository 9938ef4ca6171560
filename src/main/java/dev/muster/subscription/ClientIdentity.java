package dev.muster.subscription;

import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client by its unique name (null if it is anonymous), address, User-Agent and
 * {@linkplain Protocols protocol}.
 */
public record ClientIdentity(
    @Nullable String client, String address, String agent, String protocol) {
  /** Describes valid names, for error messages. */
  public static final String NAME_RULE =
      "1 to "
          + SubscriberLimits.CLIENT_LENGTH_MAX
          + " printable ASCII characters, without spaces or slashes";

  private static final int HASH_BYTES = 16;

  public ClientIdentity {
    if (client != null && !isName(client)) {
      throw new IllegalArgumentException("A client name must be " + NAME_RULE + ".");
    }
    address = shorten(address);
    agent = shorten(agent);
  }

  /** Creates an identity without a protocol, which most messages between nodes omit. */
  ClientIdentity(@Nullable String client, String address, String agent) {
    this(client, address, agent, "");
  }

  public static boolean isName(String client) {
    for (int i = 0; i < client.length(); i++) {
      char character = client.charAt(i);
      if (character <= ' ' || character > '~' || character == '/') {
        return false;
      }
    }
    return !client.isEmpty() && client.length() <= SubscriberLimits.CLIENT_LENGTH_MAX;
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
