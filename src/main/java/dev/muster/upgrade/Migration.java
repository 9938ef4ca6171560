package dev.muster.upgrade;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.util.stream.Stream;

/** One step that rewrites records from an earlier form to the current one. */
interface Migration {

  /**
   * Returns a transaction for each record that still has the earlier form, and none once they are
   * all applied. A crash can therefore interrupt the step anywhere.
   *
   * <p>The transactions are independent of each other, and each guards what it has read. The
   * previous release must understand their result, because its members may still lead. A step whose
   * result it would not understand returns nothing until the newest feature is enabled. Delete that
   * test when the feature is released: {@link Upgrade} enables the last released feature only after
   * the steps.
   */
  Stream<Command.Transact> pending(State state);
}
