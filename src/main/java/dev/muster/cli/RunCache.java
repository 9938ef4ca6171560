package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A private file with the last published configuration that a program has run with. */
final class RunCache {
  private final Path directory;
  private final Path file;

  RunCache(ConnectionOptions connection, RunOptions options) {
    String key =
        Arrays.asList(
                    connection.servers(),
                    connection.namespace(),
                    options.app,
                    options.reader.profile,
                    options.reader.labels)
                .toString()
            + String.join(",", options.envFiles);
    directory = options.cacheDirectory;
    file =
        directory.resolve(UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)) + ".json");
  }

  /** Returns nothing if the file is missing, unreadable or damaged. */
  Optional<EffectiveResponse> read() {
    try {
      JsonNode saved = ApiClient.JSON.readTree(Files.readAllBytes(file));
      return Optional.of(
              new EffectiveResponse(saved.path("body"), "", saved.path("cluster").asText(), false))
          .filter(response -> !response.revisions().isEmpty());
    } catch (IOException unusable) {
      return Optional.empty();
    }
  }

  /** Replaces the file atomically, since the copies of a program on one host share it. */
  void write(EffectiveResponse response) throws IOException {
    Platform.createPrivateDirectory(directory);
    try (var staged = new StagedFile(file)) {
      staged.write(
          ApiClient.JSON.writeValueAsBytes(
              Map.of("cluster", response.cluster(), "body", response.body())));
      staged.replace();
    }
  }
}
