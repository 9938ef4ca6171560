package dev.muster.service.config.denial;

import dev.muster.access.identity.Identity;
import dev.muster.access.token.Tokens;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.ChangeAnalysis.SecretReader;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The applications whose running processes may not read their configuration after a change.
 *
 * @param isComplete false if the credential or some reads of an affected process are not recorded
 */
public record Lockouts(Set<Lockout> found, boolean isComplete) {
  public static final String INCOMPLETE =
      "The rights of some processes were not checked, because their records are incomplete.";

  /**
   * The grants that one credential of an application lacks.
   *
   * @param isNew false if the process could not read its configuration before the change either
   */
  public record Lockout(String application, String message, boolean isNew) {}

  /**
   * Checks the processes of each application that a change affects. Call it on a worker.
   *
   * @param edits the planned edits. Those of a change that is written already have no content
   */
  public static Lockouts of(
      State before,
      String namespace,
      ChangeAnalysis analysis,
      List<Preview.Edit> edits,
      SecretReader secrets) {
    Map<String, Preview.Edit> byItem = new HashMap<>();
    edits.forEach(edit -> byItem.put(edit.item(), edit));
    Set<String> affected = new HashSet<>();
    analysis.candidates().forEach(each -> affected.add(each.application().name()));
    var now = new ProcessAccess(before, namespace, secrets, Map.of());
    var then = new ProcessAccess(analysis.after(), namespace, secrets, byItem);
    Stream<ClientProcess> running =
        ProcessIndex.of(before, namespace).concernedBy(byItem.keySet(), affected).stream()
            .filter(each -> !each.isEnded())
            .filter(
                each ->
                    affected.contains(each.application())
                        || each.items().anyMatch(byItem::containsKey));

    Set<Lockout> found = new LinkedHashSet<>();
    // Once the quota is used up, further processes run without a record.
    long capacityBytes = Math.min(before.settings().dataBudgetBytes(), Heap.DATA_BYTES);
    boolean isComplete = Processes.freeBytes(before, capacityBytes) > 0;
    for (var group : Denials.judged(running).entrySet()) {
      for (ClientProcess process : group.getValue()) {
        isComplete &= process.hasKnownRights();
        Credential credential = process.identity().credential();
        Identity caller =
            credential == null
                ? null
                : ProcessCredentials.identity(before, credential, before.timeMillis());
        if (credential == null || caller == null) {
          continue; // An invalid credential is no consequence of the change.
        }
        Set<String> missing = then.missing(process, credential, caller);
        if (!missing.isEmpty()) {
          String reason = Denials.describe(credential, "lacks " + String.join(", ", missing));
          String message =
              "With this change, '%s' may not read its configuration. %s"
                  .formatted(group.getKey(), reason);
          boolean isNew = now.missing(process, credential, caller).isEmpty();
          found.add(new Lockout(group.getKey(), message, isNew));
        }
      }
    }
    // A cluster that has never had a token has no authentication.
    return new Lockouts(found, isComplete || before.tree().find(Tokens.PATH) == null);
  }

  /** Describes the first lockouts. It names only the applications that the caller may see. */
  public List<String> warnings(Predicate<String> isVisible) {
    List<String> warnings = new ArrayList<>();
    found.stream()
        .filter(each -> isVisible.test(each.application))
        .limit(EffectiveLimits.WARNINGS_MAX)
        .forEach(each -> warnings.add(each.message));
    if (warnings.size() < found.size()) {
      warnings.add(
          "With this change, applications that are not named here may not read their configuration. A limit or a missing permission hides them.");
    }
    if (!isComplete) {
      warnings.add(INCOMPLETE);
    }
    return warnings;
  }
}
