package dev.muster.cli.api;

/** The exit codes that commands add to picocli's 0, 1 and 2. */
public final class ExitCodes {
  /** The command ran, but found a harm, a difference, a timeout or a fault. */
  public static final int CHECK_FAILED = 3;

  private ExitCodes() {}
}
