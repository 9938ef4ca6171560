package dev.muster.config.check;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Credential;
import dev.muster.config.effective.Preview;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.store.core.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the running processes that may read their configuration now, but not after a change. */
final class Lockouts {
  private final ChangeImpact impact;
  private final ProcessAccess now;
  private final ProcessAccess then;

  Lockouts(ChangeImpact impact, LayerSource before, LayerSource after) {
    this.impact = impact;
    this.now = before.access();
    this.then = after.access();
  }

  /**
   * Returns a finding for each application and credential among some processes.
   *
   * @throws MusterException {@code check-incomplete} if a process may lose an unrecorded read
   */
  List<HarmFinding> find(Stream<ClientProcess> processes) {
    Map<List<String>, HarmFinding> found = new LinkedHashMap<>();
    boolean isComplete = true;
    for (var group : ProcessAccess.judged(processes).entrySet()) {
      String application = group.getKey();
      for (ClientProcess process : group.getValue()) {
        Credential credential = process.identity().credential();
        Identity caller =
            credential == null
                ? null
                : ProcessCredentials.identity(impact.state, credential, impact.state.timeMillis());
        if (credential == null || caller == null) {
          continue; // An invalid credential is no consequence of the change.
        }
        Set<String> missing = then.missing(process, credential, caller);
        if (!missing.isEmpty() && now.missing(process, credential, caller).isEmpty()) {
          String cause =
              ProcessCredentials.describe(credential, "lacks " + String.join(", ", missing));
          found.computeIfAbsent(List.of(application, cause), first -> finding(application, cause));
        }
        isComplete &= !process.isPartial() || !mayLoseAnItem(caller);
      }
    }
    if (!isComplete && found.isEmpty()) {
      throw impact.incomplete(
          "A process without the reveal permission reads more items than are recorded, and may read the new secret.");
    }
    return List.copyOf(found.values());
  }

  /** Returns whether a caller may read an item that becomes a secret, but may not reveal it. */
  private boolean mayLoseAnItem(Identity caller) {
    return impact.edits.stream()
        .filter(Preview.Edit::writesSecret)
        .map(Preview.Edit::item)
        .anyMatch(item -> {
          Node node = Configs.find(impact.state, impact.namespace, item);
          return node != null
              && !Content.of(node).isEncrypted()
              && now.allowsOnItem(caller, Verb.READ, item)
              && !now.allowsOnItem(caller, Verb.REVEAL, item);
        });
  }

  private HarmFinding finding(String application, String cause) {
    return HarmFinding.of(
            Harm.BREAK,
            "After the change to {items}, running processes of {applications} may not read their configuration.",
            impact.edits.stream().map(Preview.Edit::item).toList(),
            List.of(application))
        .withCause(cause, reader -> reader.showsCredentials(application));
  }
}
