package dev.muster.boot;

import dev.muster.store.raft.spi.Halt;
import org.jboss.logging.Logger;

/**
 * Exits immediately. Shutdown hooks are skipped, because they would wait for the failed component.
 */
final class ProcessHalt implements Halt {
  private static final Logger LOG = Logger.getLogger(ProcessHalt.class);

  @Override
  public void halt(Reason reason, String message, Throwable cause) {
    try {
      LOG.fatalf(
          cause, "This node is halting (%s, exit code %d): %s", reason, reason.exitCode(), message);
      System.err.println("Muster halted: " + message);
      System.err.flush();
    } finally {
      Runtime.getRuntime().halt(reason.exitCode());
    }
  }
}
