package dev.muster.cli.api;

import java.io.IOException;
import java.util.Optional;

/**
 * Decides whether a command uses a context, and which one.
 *
 * <p>The cluster comes from the options, or else from the variables, or else from the current
 * context. A context is used whole or not at all, so its token never goes to another URL. A token
 * from elsewhere goes to a context's servers only if the user has named both.
 */
final class ContextChoice {
  private ContextChoice() {}

  /**
   * Returns nothing if a URL or the default selects the cluster. Fails if the choice is unclear.
   */
  static Optional<ClusterContext> of(ConnectionOptions options) throws IOException {
    if (options.contextName != null && options.urls != null) {
      throw new CliException("--context and --url both select a cluster. Pass only one of them.");
    } else if (options.contextName != null) {
      return Optional.of(ContextsFile.of(options).read().get(options.contextName));
    } else if (options.urls != null) {
      return Optional.empty();
    }

    Optional<String> named = options.setting(null, "MUSTER_CONTEXT");
    boolean hasUrl = options.setting(null, "MUSTER_URL").isPresent();
    if (named.isPresent() && hasUrl) {
      throw new CliException(
          "MUSTER_CONTEXT and MUSTER_URL both select a cluster. Unset one, or pass --context.");
    } else if (named.isPresent()) {
      requireNoTokenVariable(options, named.get());
      return Optional.of(ContextsFile.of(options).read().get(named.get()));
    }
    return hasUrl || !ContextsFile.exists(options) ? Optional.empty() : current(options);
  }

  private static Optional<ClusterContext> current(ConnectionOptions options) throws IOException {
    ContextsFile.Content content = ContextsFile.of(options).read();
    String name = content.current;
    if (name == null) {
      return Optional.empty();
    }
    if (!options.followsCurrentContext) {
      throw new CliException(
          ("Scripts, 'muster run' and 'muster sync' must name their cluster, because the current"
                  + " context can change. Pass --context %1$s, or set MUSTER_CONTEXT=%1$s or"
                  + " MUSTER_URL.")
              .formatted(name));
    }
    if (options.tokenFile != null) {
      throw new CliException(
          "--token-file may belong to another cluster than the current context. Add --context %s, or --url."
              .formatted(name));
    }
    requireNoTokenVariable(options, name);
    return Optional.of(content.get(name));
  }

  private static void requireNoTokenVariable(ConnectionOptions options, String context) {
    if (options.setting(null, "MUSTER_TOKEN").isPresent()) {
      throw new CliException(
          ("MUSTER_TOKEN may belong to another cluster than the context '%1$s'. To use the"
                  + " context's own token, unset it or pass --context %1$s. To use MUSTER_TOKEN,"
                  + " pass --url.")
              .formatted(context));
    }
  }
}
