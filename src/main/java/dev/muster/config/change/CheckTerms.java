package dev.muster.config.change;

/**
 * How a {@link ChangeSet} is checked.
 *
 * @param rule finds the harms that are particular to the way in
 * @param isExempt see {@link ChangeSet#unchecked}
 */
public record CheckTerms(Initiator initiator, HarmRule rule, boolean isExempt) {
  static final CheckTerms DEFAULT = new CheckTerms(Initiator.NONE, HarmRule.NONE, false);
}
