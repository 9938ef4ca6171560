package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.file.TextFiles;
import dev.muster.store.hash.Sha256;
import dev.muster.store.replicated.peer.MasterKeyUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Master keys from a setting or a file. Entries are separated by commas or line breaks. Each is
 * {@code id:key} with 32 bytes in base64, or {@code id:command} if the key command manages it.
 *
 * <p>The first key wraps new data keys, and all keys can unwrap. The text is read on every use, so
 * that a key can be added to the file without a restart.
 *
 * <p>A key is judged by what it unwraps. Two clusters may have given their keys the same id, and
 * one that restores the other's backup needs both.
 */
public final class KeyRing implements MasterKeys {
  private static final String ID_RULE = "1 to 64 ASCII letters, digits, '.', '_' or '-'";

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*#.*");
  private static final String CONFIG_HINT = "Set muster.secrets.key-file or muster.secrets.keys";

  /** Written instead of the key material if the key command manages the key. */
  private static final String COMMAND = "command";

  private static final int FINGERPRINT_LENGTH = 8;

  /** One entry of the ring. Its fingerprint identifies the key on all nodes, and is not secret. */
  record ListedKey(String id, String fingerprint, MasterKey key) {
    boolean isCommand() {
      return fingerprint.startsWith(MasterKeyUse.COMMAND_PREFIX);
    }

    /** Returns whether the key can wrap. May block on the key command. */
    boolean works() {
      try {
        key.wrap(Aes.newKey(), new byte[0]);
        return true;
      } catch (SecretException e) {
        return false;
      }
    }
  }

  private final Supplier<String> text;
  private final @Nullable KeyCommand command;

  KeyRing(Supplier<String> text, @Nullable KeyCommand command) {
    this.text = text;
    this.command = command;
  }

  /**
   * Creates a key ring from a text.
   *
   * @throws IllegalArgumentException if the text is malformed or has no keys; the message never
   *     quotes key material
   */
  public static KeyRing of(String text, @Nullable KeyCommand command) {
    return validate(new KeyRing(() -> text, command));
  }

  /**
   * Creates a key ring from a file, which is read on every use.
   *
   * @throws IllegalArgumentException if the file is unreadable, malformed or has no keys
   */
  public static KeyRing of(Path file, @Nullable KeyCommand command) {
    return validate(
        new KeyRing(
            () -> {
              try {
                return TextFiles.read(file);
              } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
              }
            },
            command));
  }

  private static KeyRing validate(KeyRing ring) {
    try {
      if (ring.read().isEmpty()) {
        throw new IllegalArgumentException(
            "No key was found. Each key must be 'id:' followed by 32 bytes in base64.");
      }
    } catch (UncheckedIOException unreadable) {
      throw new IllegalArgumentException("The keys cannot be read: " + unreadable.getCause());
    }
    return ring;
  }

  private List<ListedKey> read() {
    List<ListedKey> keys = new ArrayList<>();
    int number = 0;
    for (String part : COMMENT.matcher(text.get()).replaceAll("").split("[,\\r\\n]", -1)) {
      String entry = part.strip();
      if (entry.isEmpty() || entry.startsWith("#")) {
        continue;
      }
      number++;
      int colon = entry.indexOf(':');
      String id = entry.substring(0, Math.max(0, colon));
      if (!ID.matcher(id).matches()) {
        throw new IllegalArgumentException(
            "Key "
                + number
                + " must be 'id:' followed by 32 bytes in base64. The id must be "
                + ID_RULE
                + ".");
      }
      keys.add(parse(id, entry.substring(colon + 1).strip()));
    }
    return keys;
  }

  private ListedKey parse(String id, String value) {
    if (value.equals(COMMAND)) {
      if (command == null) {
        throw new IllegalArgumentException(
            "Key '" + id + "' is managed by a command, but muster.secrets.key-command is not set.");
      }
      return new ListedKey(id, MasterKeyUse.COMMAND_PREFIX + id, command.key(id));
    }
    byte[] key;
    try {
      key = Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "Key '"
              + id
              + "' is not valid base64."); // The cause is dropped because it could quote the key.
    }
    if (key.length != Aes.KEY_BYTES) {
      throw new IllegalArgumentException(
          "Key '%s' has %d bytes, but must have 32.".formatted(id, key.length));
    }
    return new ListedKey(id, Sha256.hex(key).substring(0, FINGERPRINT_LENGTH), inMemory(key));
  }

  private static MasterKey inMemory(byte[] key) {
    return new MasterKey() {
      @Override
      public byte[] wrap(byte[] dataKey, byte[] context) {
        return Aes.encrypt(key, dataKey, context);
      }

      @Override
      public byte @Nullable [] unwrap(byte[] wrapped, byte[] context) {
        return Aes.decrypt(key, wrapped, context);
      }
    };
  }

  /** Reads the current keys. This can fail even though they were valid at startup. */
  List<ListedKey> keys() {
    try {
      return read();
    } catch (IllegalArgumentException | UncheckedIOException unreadable) {
      throw new SecretException(
          ErrorCode.NO_MASTER_KEY,
          "This node cannot read its master keys: " + unreadable.getMessage());
    }
  }

  /**
   * Returns the key that unwraps a data key, or null if there is none. This runs no key command: a
   * key that the command manages is found by its id, which is its name in the key service.
   */
  static @Nullable ListedKey findHolder(
      List<ListedKey> keys, String id, byte[] wrapped, byte[] context) {
    return keys.stream()
        .filter(each -> !each.isCommand() && each.key.unwrap(wrapped, context) != null)
        .findFirst()
        .or(() -> keys.stream().filter(each -> each.isCommand() && each.id.equals(id)).findFirst())
        .orElse(null);
  }

  @Override
  public @Nullable String currentId() {
    return keys().stream().map(ListedKey::id).findFirst().orElse(null);
  }

  /** Tests every key and returns the ids of those that fail. May block on the key command. */
  public List<String> findUnusable() {
    return keys().stream().filter(each -> !each.works()).map(ListedKey::id).toList();
  }

  @Override
  public byte[] wrap(String id, byte[] dataKey, byte[] context) {
    return keys().stream()
        .filter(each -> each.id.equals(id))
        .findFirst()
        .orElseThrow(() -> absent(id))
        .key
        .wrap(dataKey, context);
  }

  @Override
  public byte[] unwrap(String id, byte[] wrapped, byte[] context) {
    List<ListedKey> keys = keys();
    ListedKey holder = findHolder(keys, id, wrapped, context);
    byte[] dataKey = holder == null ? null : holder.key.unwrap(wrapped, context);
    if (dataKey != null) {
      return dataKey;
    }
    if (keys.stream().noneMatch(each -> each.id.equals(id))) {
      throw absent(id);
    }
    throw new SecretException(
        ErrorCode.NO_MASTER_KEY,
        "This node's master key '"
            + id
            + "' is not the key that wrapped the data keys. Add the other key with that id below"
            + " it, in muster.secrets.key-file or muster.secrets.keys.");
  }

  private static SecretException absent(String id) {
    return new SecretException(
        ErrorCode.NO_MASTER_KEY,
        "This node does not have the master key '" + id + "'. " + CONFIG_HINT + ".");
  }
}
