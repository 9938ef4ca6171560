package dev.muster.cli.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The charset of the files that a command sends. */
public final class CharsetOption {
  static final String DESCRIPTION =
      "The charset of text that is not UTF-8, such as ISO-8859-1 or GBK.";

  @Option(names = "--charset", paramLabel = "NAME", description = DESCRIPTION)
  @Nullable String name;

  /** Adds the option to an entry of a change request. */
  public ObjectNode applyTo(ObjectNode change) {
    return name == null ? change : change.put("charset", name);
  }

  public ApiRequest applyTo(ApiRequest request) {
    return request.param("charset", name);
  }
}
