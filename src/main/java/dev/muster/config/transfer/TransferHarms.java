package dev.muster.config.transfer;

import dev.muster.config.change.HarmRule;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.RollbackHarms;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import java.util.Collection;
import java.util.List;

/** The harms of an import, a copy, a promotion and a namespace's restore. */
public final class TransferHarms {
  private TransferHarms() {}

  /** Returns the rule for the {@link BundleChanges} of a bundle. */
  public static HarmRule of(Bundle bundle) {
    return withoutSecrets(bundle.omittedSecrets()).and(plan -> deletesAll(plan, bundle));
  }

  /** Returns the rule for a transfer that leaves these secrets at its origin. */
  public static HarmRule withoutSecrets(Collection<String> secrets) {
    return plan ->
        plan.changeSet().publication().allowed().contains(Harm.SECRET)
            ? List.of()
            : describe(plan, MissingSecrets.of(plan, secrets));
  }

  /**
   * Returns the rule for a restore, which must not bring back an earlier secret as a side effect. A
   * secret is meant if the prefix is its name, or if the namespace has no items left.
   */
  public static HarmRule ofRestore(String prefix) {
    return plan -> {
      if (ConfigPages.page(plan.state(), plan.namespace(), "", "", 1).items().isEmpty()) {
        return List.of();
      }
      List<String> secrets =
          RollbackHarms.secrets(plan).stream()
              .flatMap(finding -> finding.items().stream())
              .filter(item -> !item.equals(prefix))
              .toList();
      String summary =
          "The restore would also take the secret {items} back to an earlier state, in which a"
              + " password may be outdated. To keep it, restore the other items by their prefix.";
      return secrets.isEmpty()
          ? List.of()
          : List.of(HarmFinding.of(Harm.SECRET, summary, secrets, List.of()));
    };
  }

  /** Finds a mirror that has no item in common with its destination. */
  private static List<HarmFinding> deletesAll(Plan plan, Bundle bundle) {
    List<String> deleted =
        plan.steps().stream()
            .filter(step -> step.action() == Plan.Action.DELETE)
            .map(Step::item)
            .toList();
    if (deleted.isEmpty()
        || bundle.items().keySet().stream()
            .anyMatch(item -> Configs.find(plan.state(), plan.namespace(), item) != null)) {
      return List.of();
    }
    String summary =
        "The source has none of the destination's items, so the change would delete them all:"
            + " {items}. Check the source, its root folder and the destination.";
    return List.of(HarmFinding.of(Harm.DELETE, summary, deleted, List.of()));
  }

  private static List<HarmFinding> describe(Plan plan, MissingSecrets missing) {
    if (missing.secrets().isEmpty()) {
      String summary =
          "The origin has secrets that the destination lacks, and the namespace is too large to"
              + " check whether its applications need them.";
      return missing.isComplete()
          ? List.of()
          : List.of(HarmFinding.of(Harm.SECRET, summary, List.of(), List.of()));
    }
    List<String> visible =
        missing.secrets().stream()
            .filter(plan.changeSet().terms().initiator()::showsContent)
            .toList();
    List<String> applications =
        missing.applications().stream().filter(name -> !name.equals(LayerName.DEFAULTS)).toList();
    String summary =
        "The change would leave %s without %s, which the origin has. The values that the secret overrides would apply instead. Publish it in the destination first."
            .formatted(
                applications.isEmpty() ? "the shared defaults" : "{applications}",
                visible.isEmpty() ? "a secret" : "the secret {items}");
    return List.of(HarmFinding.of(Harm.SECRET, summary, visible, applications));
  }
}
