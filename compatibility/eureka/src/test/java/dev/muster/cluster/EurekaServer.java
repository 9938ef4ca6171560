package dev.muster.cluster;

/** Runs Netflix's server on the given port, in its own process, for {@code StormBench}. */
public final class EurekaServer {
  private EurekaServer() {}

  public static void main(String[] arguments) {
    SpringApps.server(Integer.parseInt(arguments[0]));
  }
}
