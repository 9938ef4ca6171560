package dev.muster.cli.plan;

import dev.muster.cli.api.ApiRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a change in the history. */
public final class AttributionOptions {
  @Option(
      names = {"-m", "--message"},
      description = "The reason for the change.")
  @Nullable String message;

  @Option(names = "--author", description = "The author, if not the token's owner.")
  @Nullable String author;

  public ApiRequest applyTo(ApiRequest request) {
    return request.param("author", author).param("message", message);
  }
}
