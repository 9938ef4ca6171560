package dev.muster.cli.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Sets or removes one key of an item. Both return the exit code. */
record PropertyWrite(
    ConnectionOptions connection, Terminal terminal, String item, String key, Options options) {
  static final class Options {
    @Option(
        names = "--document",
        paramLabel = "PROFILES",
        description = "The document for these profiles, or * for the one without any.")
    @Nullable String document;

    @Option(names = "--line", description = "The document with this line. Needs --if-revision.")
    @Nullable Integer line;

    @Option(names = "--if-revision", description = "Require this revision.")
    @Nullable Long revision;
  }

  int set(String value, ItemWrite.Options write) throws IOException {
    ApiRequest direct =
        request("PUT")
            .header("Content-Type", "text/plain; charset=utf-8")
            .ifMatch(options.revision)
            .body(BodyPublishers.ofString(value));
    Optional<String> note = noteAboutKey();
    return new ItemWrite(connection, terminal, write, () -> note.ifPresent(terminal::note))
        .run(direct, change(property().put("value", value)));
  }

  int unset(ItemWrite.Options write) throws IOException {
    return new ItemWrite(connection, terminal, write)
        .run(request("DELETE").ifMatch(options.revision), change(property().put("delete", true)));
  }

  /** Says if the item lacks the key, which may be misspelt, or has it in another spelling. */
  private Optional<String> noteAboutKey() throws IOException {
    try {
      ApiRequest lookup = request("GET").param("masked", true);
      String existing = connection.open().json(lookup).path("key").asText();
      return existing.equals(key)
          ? Optional.empty()
          : Optional.of("%s is the existing key %s.".formatted(key, existing));
    } catch (CliException failure) {
      // The write reports its own errors, and needs no permission to read.
      return failure.hasCode("unknown-property")
          ? Optional.of("%s is a new key in %s.".formatted(key, item))
          : Optional.empty();
    }
  }

  private ApiRequest request(String method) {
    return connection
        .itemRequest(method, "properties", item)
        .param("key", key)
        .param("document", options.document)
        .param("line", options.line);
  }

  private ObjectNode property() {
    return ApiClient.JSON
        .createObjectNode()
        .put("key", key)
        .put("document", options.document)
        .put("line", options.line);
  }

  /** Returns an edit as an entry of a change request. */
  private ObjectNode change(ObjectNode property) {
    return ApiClient.JSON
        .createObjectNode()
        .put("item", item)
        .put("base", options.revision)
        .set("property", property);
  }
}
