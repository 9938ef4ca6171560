package dev.muster.config.check;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.HarmFinding;
import dev.muster.error.MusterException;
import java.util.List;
import java.util.Set;

/**
 * What a change does to one group of configurations.
 *
 * @param failures those that use a changed item and fail after the change, although that is no harm
 * @param isUsed whether any of them may use a changed item
 * @param isComplete false if a limit has ended the check
 */
public record Verdict(
    List<HarmFinding> findings, List<Failure> failures, boolean isUsed, boolean isComplete) {
  /**
   * A configuration that does not load.
   *
   * @param items those that its search has read or missed, and that its error may therefore name
   * @param secrets the secrets that its error may quote
   */
  public record Failure(
      ClientSpec client, MusterException error, Set<String> items, Set<String> secrets) {}
}
