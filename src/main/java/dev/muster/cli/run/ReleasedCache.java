package dev.muster.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.JsonTrees;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.client.MusterException;
import dev.muster.client.internal.agent.Agent.Configuration;
import dev.muster.client.internal.agent.Agent.Effective;
import dev.muster.client.internal.cache.CacheKey;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The JSON file in which release 0.10.0 kept a program's values. The first start moves them to the
 * client's cache.
 */
final class ReleasedCache {
  private static final String KEY_PURPOSE = "muster-run-cache aes-gcm 1";

  final Path file;
  private final ConnectionOptions connection;
  private final RunOptions options;

  ReleasedCache(ConnectionOptions connection, RunOptions options) {
    this.connection = connection;
    this.options = options;
    String name =
        Arrays.asList(
                connection.servers(),
                connection.namespace(),
                options.app,
                options.reader.profile,
                options.reader.labels)
            + String.join(",", options.envFiles);
    file = options.cachePath(UUID.nameUUIDFromBytes(name.getBytes(UTF_8)) + ".json");
  }

  /** Moves the file's version, if there is one. Returns it also if the cache is not writable. */
  Optional<Effective> moveTo(Configuration configuration, Consumer<String> notes) {
    Effective version = null;
    try {
      if (Files.exists(file)) {
        version = read();
        configuration.cache(version);
        if (configuration.cached().isPresent()) {
          deleteAll(file.getFileName() + "*", _ -> true); // Killed writers leave temporary files.
        }
      }
    } catch (IOException | MusterException e) {
      notes.accept("Cannot move the cache " + file + ": " + e.getMessage());
    }
    return Optional.ofNullable(version);
  }

  private Effective read() throws IOException {
    JsonNode saved = JsonTrees.read(Files.readAllBytes(file));
    boolean isEncrypted = saved.has("encrypted");
    EffectiveResponse values = valuesIn(isEncrypted ? decrypt(saved) : saved);
    // The file lacks the revision at which it was read, which is at least that of its newest item.
    long revision =
        values.revisions().values().stream()
            .max(Long::compare)
            .orElseThrow(() -> new IOException("it is damaged"));
    byte[] json = JsonTrees.write(values.body());
    return new Effective(
        new ResourceSnapshot(
            values.cluster(), revision, revision, "application/json", json, isEncrypted),
        false);
  }

  private JsonNode decrypt(JsonNode saved) throws IOException {
    byte[] sealed = saved.path("encrypted").binaryValue();
    return JsonTrees.read(
        credential()
            .map(text -> new CacheKey(KEY_PURPOSE, text).open(sealed))
            .orElseThrow(
                () -> new IOException("it is damaged, or was encrypted with another token")));
  }

  private Optional<String> credential() throws IOException {
    return options.cacheKeyFile == null
        ? connection.token()
        : Optional.of(Files.readString(options.cacheKeyFile, ISO_8859_1).strip());
  }

  /**
   * Deletes the application's plain files for other options, such as an earlier deployment's
   * labels, if they have an item that is now a secret. No process would ever encrypt them.
   */
  void deleteExposed(EffectiveResponse latest) throws IOException {
    if (!latest.secrets().isEmpty() && credential().isPresent()) {
      deleteAll("*.json*", other -> exposesSecrets(other, latest));
    }
  }

  private static boolean exposesSecrets(Path file, EffectiveResponse latest) {
    EffectiveResponse other;
    try {
      other = valuesIn(JsonTrees.read(Files.readAllBytes(file)));
    } catch (IOException notOurs) {
      return false;
    }
    return other.cluster().equals(latest.cluster())
        && Stream.of("namespace", "app")
            .allMatch(field -> other.body().path(field).equals(latest.body().path(field)))
        && !Collections.disjoint(other.revisions().keySet(), latest.secrets());
  }

  private void deleteAll(String glob, Predicate<Path> filter) throws IOException {
    try (var files = Files.newDirectoryStream(file.resolveSibling(""), glob)) {
      for (Path each : files) {
        if (filter.test(each)) {
          Files.deleteIfExists(each);
        }
      }
    } catch (NoSuchFileException noCaches) {
      // The directory could not be created.
    }
  }

  private static EffectiveResponse valuesIn(JsonNode saved) {
    return new EffectiveResponse(saved.path("body"), saved.path("cluster").asText(), false);
  }
}
