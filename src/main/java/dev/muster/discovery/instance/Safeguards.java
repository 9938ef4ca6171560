package dev.muster.discovery.instance;

import dev.muster.store.core.Node;
import org.pcollections.PSortedMap;

/**
 * Selects which of Muster's own health rules apply to an instance. They override its reported
 * health, so an adapter turns off those that the emulated product does not have.
 */
public record Safeguards(boolean flapDamping, boolean massFailureProtection) {
  public static final Safeguards ALL = new Safeguards(true, true);

  private static final String NO_FLAP_DAMPING = "no-flap-damping";
  private static final String NO_PROTECTION = "no-protection";

  public static Safeguards of(Node instance) {
    return new Safeguards(
        !instance.attributes().containsKey(NO_FLAP_DAMPING),
        !instance.attributes().containsKey(NO_PROTECTION));
  }

  /** Returns an instance's attributes with these safeguards in place of the stored ones. */
  public PSortedMap<String, String> writeTo(PSortedMap<String, String> attributes) {
    var damped =
        flapDamping ? attributes.minus(NO_FLAP_DAMPING) : attributes.plus(NO_FLAP_DAMPING, "");
    return massFailureProtection ? damped.minus(NO_PROTECTION) : damped.plus(NO_PROTECTION, "");
  }
}
