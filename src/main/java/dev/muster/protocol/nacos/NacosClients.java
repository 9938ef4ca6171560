package dev.muster.protocol.nacos;

/** Names Nacos clients in the same way over HTTP and gRPC. */
final class NacosClients {
  private NacosClients() {}

  /** Returns the application that a client reports, or an empty string if it has none. */
  static String application(String reported) {
    return reported.equals("unknown") ? "" : reported;
  }

  static String name(String application, String host) {
    return application.isEmpty() ? host : application + "@" + host;
  }
}
