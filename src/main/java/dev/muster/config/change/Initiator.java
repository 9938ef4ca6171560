package dev.muster.config.change;

import dev.muster.config.harm.Harm;
import dev.muster.config.harm.RefusalReader;
import java.util.Set;

/** The caller who asks for a change: what it may be told, and what it allows. */
public interface Initiator extends RefusalReader {
  /** Stands for Muster itself, whose refusals are stored or logged. */
  Initiator NONE = new Initiator() {};

  /** Returns the harms that the caller allows, in addition to those of the change's author. */
  default Set<Harm> allowed() {
    return Set.of();
  }

  /** Returns whether the caller may reveal a secret, so that a verdict may depend on its values. */
  default boolean mayReveal(String item) {
    return false;
  }

  /** Receives a plan that is about to be written, and again if a conflict leads to a new one. */
  default void beforeWrite(CheckedPlan checked) {}
}
