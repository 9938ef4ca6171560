package dev.muster.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The charset of the files that a command sends. */
final class CharsetOption {
  @Option(
      names = "--charset",
      paramLabel = "NAME",
      description = "The charset of text that is not UTF-8, such as ISO-8859-1 or GBK.")
  @Nullable String name;

  /** Adds the option to an entry of a change request. */
  ObjectNode applyTo(ObjectNode change) {
    return name == null ? change : change.put("charset", name);
  }

  ApiRequest applyTo(ApiRequest request) {
    return request.param("charset", name);
  }
}
