package dev.muster.cli.config;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.PlanOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the request that {@code apply} and {@code import} share. */
final class UploadOptions {
  @Option(names = "--prune", description = "Delete items that have no file, except secrets.")
  boolean prune;

  @Option(names = "--under", paramLabel = "FOLDER", description = "Write to this folder only.")
  @Nullable String under;

  @Option(
      names = "--invalid",
      paramLabel = "reject|keep",
      description = "With keep, store files that do not parse and skip oversized ones.")
  String invalid = "reject";

  @Mixin CharsetOption charset = new CharsetOption();
  @Mixin PlanOptions plan = new PlanOptions();
  @Mixin AttributionOptions attribution = new AttributionOptions();

  /** Completes a request for {@code /import}, sends it, and returns the exit code. */
  int run(ConnectionOptions connection, Terminal terminal, ApiRequest request, byte[] archive)
      throws IOException {
    BodyPublisher upload =
        BodyPublishers.ofInputStream(() ->
            terminal.withProgress("Uploading", archive.length, new ByteArrayInputStream(archive)));
    attribution
        .applyTo(request)
        .param("mode", prune ? "mirror" : "merge")
        .param("under", under)
        // Always sent: a server that would ignore the secret flags in the metadata rejects it.
        .param("invalid", invalid)
        .body(BodyPublishers.fromPublisher(upload, archive.length));
    return plan.runWithNotice(connection, terminal, charset.applyTo(request));
  }
}
