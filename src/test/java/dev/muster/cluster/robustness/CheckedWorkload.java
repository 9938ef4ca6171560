package dev.muster.cluster.robustness;

import dev.muster.cluster.Nemesis.Fault;
import java.util.List;

/** The clients of one feature, and the checker of what they observe. */
interface CheckedWorkload extends AutoCloseable {
  /** Prepares the healthy cluster and starts the clients. */
  void start() throws Exception;

  default void beforeFault(Fault fault) throws Exception {}

  /** Called once the cluster has recovered. Fails unless the clients make progress again. */
  void afterFault(Fault fault) throws Exception;

  /** Stops the clients, and waits for the outstanding effects of their work. */
  void finish() throws Exception;

  /** Describes each violation of a guarantee. Call it after {@link #finish}. */
  List<String> violations() throws Exception;

  /**
   * The control: does what the guarantee forbids, so that {@link #violations} must report it.
   *
   * @return false if the checker's control needs a broken server, and so is a separate test
   */
  boolean breakGuarantee() throws Exception;

  @Override
  void close();
}
