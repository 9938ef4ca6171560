package dev.muster.cluster;

import java.net.URI;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the {@code consul} program against a server. */
final class ConsulCli {
  private ConsulCli() {}

  static Program start(URI server, String... arguments) {
    return Program.start(
        Map.of("CONSUL_HTTP_ADDR", server.getAuthority()),
        Stream.concat(Stream.of("consul"), Stream.of(arguments)).toList());
  }

  /** Runs a command that must succeed, and returns its output. */
  static String run(URI server, String... arguments) {
    return start(server, arguments).finish();
  }
}
