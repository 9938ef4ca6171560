package dev.muster.cli.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.JsonTrees;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.client.internal.cache.CacheHome;
import dev.muster.client.internal.cache.CacheKey;
import dev.muster.client.internal.cache.KeyHandover;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A private file with the last published configuration that a program has run with. It is encrypted
 * if the configuration has a secret and the wrapper has a token or a key file. Thread-safe.
 */
final class RunCache {
  private static final String ENCRYPTED = "encrypted";
  private static final String PURPOSE = "muster-run-cache aes-gcm 1";
  private static final int KEY_BYTES_MIN = 16;
  private static final int KEY_BYTES_MAX = 1 << 20;

  private final ConnectionOptions connection;
  private final Terminal terminal;
  private final @Nullable Path keyFile;
  private final Path directory;
  private final Path file;

  /** Null unless the key comes from {@code --token-file}. */
  private final @Nullable KeyHandover handover;

  /** The key of the credential as it was last read, or null without one. */
  private @Nullable CacheKey key;

  private boolean hasSecret;

  RunCache(ConnectionOptions connection, RunOptions options, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
    keyFile = options.cacheKeyFile;
    String name =
        Arrays.asList(
                    connection.servers(),
                    connection.namespace(),
                    options.app,
                    options.reader.profile,
                    options.reader.labels)
                .toString()
            + String.join(",", options.envFiles);
    String fileName = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)) + ".json";
    // All programs share the directory, so only this program's own file can keep it in use.
    directory =
        options.cacheDirectory == null
            ? Objects.requireNonNull(CacheHome.resolve("run/" + fileName).getParent())
            : options.cacheDirectory;
    file = directory.resolve(fileName);
    Path tokenFile = keyFile == null ? connection.tokenFile : null;
    handover =
        tokenFile == null ? null : new KeyHandover(directory, name + tokenFile.toAbsolutePath());
  }

  /**
   * Returns nothing if the file is missing, damaged or encrypted with another credential. Encrypts
   * a plain file that has a secret.
   */
  synchronized Optional<EffectiveResponse> read() throws IOException {
    key = currentKey();
    try {
      JsonNode saved = JsonTrees.read(Files.readAllBytes(file));
      if (handover != null && saved.has(ENCRYPTED) && open(saved, key).isEmpty()) {
        // The token may have rotated since the last run. If so, protect() follows it.
        key = Optional.ofNullable(handover.receive()).orElse(key);
      }
      var response = response(saved.has(ENCRYPTED) ? decrypt(saved) : saved);
      if (response.revisions().isEmpty()) {
        throw new IOException("it is damaged");
      }
      try {
        protect(response);
      } catch (IOException e) {
        terminal.note("Cannot encrypt the cache: " + CliException.of(e).getMessage());
      }
      return Optional.of(response);
    } catch (IOException e) {
      if (Files.exists(file)) {
        terminal.note("Ignoring the cache " + file + ": " + e.getMessage());
      }
      return Optional.empty();
    }
  }

  private JsonNode decrypt(JsonNode saved) throws IOException {
    return JsonTrees.read(
        open(saved, key)
            .orElseThrow(() ->
                new IOException(
                    "it is damaged, or was encrypted with another token. With --cache-key-file,"
                        + " it stays readable when the token changes.")));
  }

  /** Replaces the file atomically, since the copies of a program on one host share it. */
  synchronized void write(EffectiveResponse response) throws IOException {
    protect(response);
    byte[] plain =
        JsonTrees.write(
            JsonTrees.newObject().put("cluster", response.cluster()).set("body", response.body()));
    Platform.createPrivateDirectory(directory);
    store(file, plain, hasSecret ? key : null);
  }

  /**
   * Follows a rotation of the credential, and encrypts the cache when the first version with a
   * secret appears. It needs no server.
   *
   * @param latest the newest known version. Even if it has never run, the cached one may have the
   *     same password from before its item became a secret
   */
  synchronized void protect(EffectiveResponse latest) throws IOException {
    CacheKey current = currentKey();
    if (current == null) {
      return;
    }
    if (key != null && !key.isSameAs(current)) {
      Optional<byte[]> plain = open(readOrMissing(file), key);
      if (plain.isPresent()) {
        store(file, plain.get(), current);
      }
    }
    key = current;
    if (!hasSecret && !latest.secrets().isEmpty()) {
      encryptPlainFiles(latest, current);
      hasSecret = true;
    }
    if (hasSecret && handover != null) {
      leaveKey(handover, current);
    }
  }

  /** A failure must not keep the cache itself from being written. */
  private void leaveKey(KeyHandover next, CacheKey current) {
    try {
      next.leave(current);
    } catch (IOException e) {
      terminal.note("Cannot keep the cache's key: " + CliException.of(e).getMessage());
    }
  }

  /**
   * Encrypts this cache, and the application's caches for other options, such as an earlier
   * deployment's labels, if they have a secret too. Deletes what killed writers have left of them.
   */
  private void encryptPlainFiles(EffectiveResponse latest, CacheKey current) throws IOException {
    List<Path> all = List.of();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> listed = Files.list(directory)) {
        all = listed.filter(Files::isRegularFile).filter(Files::isReadable).toList();
      }
    }
    for (Path each : all) {
      JsonNode saved = each.toString().endsWith(".json") ? readOrMissing(each) : null;
      if (saved != null
          && !saved.has(ENCRYPTED)
          && (each.equals(file) || sharesSecrets(response(saved), latest))) {
        store(each, JsonTrees.write(saved), current);
        deleteTemporaries(each, all);
      }
    }
    deleteTemporaries(file, all);
  }

  private static boolean sharesSecrets(EffectiveResponse other, EffectiveResponse latest) {
    return other.cluster().equals(latest.cluster())
        && Stream.of("namespace", "app")
            .allMatch(field -> other.body().path(field).equals(latest.body().path(field)))
        && (!other.secrets().isEmpty()
            || !Collections.disjoint(other.revisions().keySet(), latest.secrets()));
  }

  /** Keeps the encrypted ones, which another copy of the program may be writing. */
  private static void deleteTemporaries(Path cache, List<Path> all) throws IOException {
    for (Path each : all) {
      if (each.toString().startsWith(cache + ".") && !readOrMissing(each).has(ENCRYPTED)) {
        Files.deleteIfExists(each);
      }
    }
  }

  /** Returns null without a credential. While it is unreadable or empty, the last key stays. */
  private @Nullable CacheKey currentKey() throws IOException {
    try {
      Optional<String> credential = keyFile == null ? connection.token() : readKey(keyFile);
      return credential
          .filter(text -> !text.isEmpty())
          .map(text -> new CacheKey(PURPOSE, text))
          .orElse(key);
    } catch (IOException e) {
      if (key == null) {
        throw e;
      }
      return key;
    }
  }

  private static Optional<String> readKey(Path keyFile) throws IOException {
    try (InputStream content = Files.newInputStream(keyFile)) {
      String text =
          new String(content.readNBytes(KEY_BYTES_MAX), StandardCharsets.ISO_8859_1).strip();
      if (text.length() < KEY_BYTES_MIN) {
        throw new IOException(keyFile + " must have at least " + KEY_BYTES_MIN + " bytes");
      }
      return Optional.of(text);
    }
  }

  private static EffectiveResponse response(JsonNode saved) {
    return new EffectiveResponse(saved.path("body"), saved.path("cluster").asText(), false);
  }

  private static JsonNode readOrMissing(Path file) throws IOException {
    try {
      return JsonTrees.read(Files.readAllBytes(file));
    } catch (NoSuchFileException | JsonProcessingException unusable) {
      return MissingNode.getInstance();
    }
  }

  private static Optional<byte[]> open(JsonNode saved, @Nullable CacheKey key) {
    try {
      return key == null
          ? Optional.empty()
          : Optional.ofNullable(
              key.open(Base64.getDecoder().decode(saved.path(ENCRYPTED).asText())));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private static void store(Path file, byte[] plain, @Nullable CacheKey key) throws IOException {
    try (var staged = new StagedFile(file)) {
      staged.write(
          key == null
              ? plain
              : JsonTrees.write(
                  JsonTrees.newObject()
                      .put(ENCRYPTED, Base64.getEncoder().encodeToString(key.seal(plain)))));
      staged.replace();
    }
  }
}
