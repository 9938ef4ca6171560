package dev.muster.config.change;

import dev.muster.config.harm.HarmFinding;
import java.util.List;
import java.util.stream.Stream;

/** Finds a harm that depends on how a change was made, such as the deletions of a mirror. */
@FunctionalInterface
public interface HarmRule {
  HarmRule NONE = plan -> List.of();

  /** Returns the harms of a valid plan that changes something. It runs on a worker. */
  List<HarmFinding> find(Plan plan);

  /** Returns a rule that finds the harms of both. */
  default HarmRule and(HarmRule other) {
    return plan -> Stream.concat(find(plan).stream(), other.find(plan).stream()).toList();
  }
}
