package dev.muster.config.change;

import dev.muster.config.change.Plan.Step;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The harms of a rollback that covers more than its author may have meant. */
public final class RollbackHarms {
  private RollbackHarms() {}

  /**
   * Returns the rule for the rollback of one change. Undoing only a secret's change is meant. So is
   * undoing a deletion, as of a folder, because its secrets return with their latest content.
   */
  public static HarmRule ofUndo() {
    return plan -> {
      List<Step> steps = plan.changedSteps();
      boolean undoesDeletion = steps.stream().allMatch(step -> step.action() == Plan.Action.CREATE);
      return steps.size() == 1 || undoesDeletion ? List.of() : secrets(plan);
    };
  }

  /** Returns the rule for a rollback to a point, of one application or, for null, of all. */
  public static HarmRule toPoint(@Nullable String application) {
    HarmRule secrets = RollbackHarms::secrets;
    return application == null ? secrets : secrets.and(plan -> shared(plan, application));
  }

  /** Finds the secrets that a plan replaces with earlier ones, brings back or deletes. */
  public static List<HarmFinding> secrets(Plan plan) {
    var renames = new RenameLinks(plan);
    List<String> items =
        plan.changedSteps().stream()
            .filter(Step::isSecret)
            .filter(step -> step.action() != Plan.Action.REPLACE || step.replacesContent())
            .map(Step::item)
            .filter(item -> !renames.onlyRenames(item))
            .toList();
    String summary =
        "The rollback would also take the secret {items} back to an earlier state, in which a"
            + " password may be outdated or missing. To keep it, roll the other items back one by one.";
    return items.isEmpty()
        ? List.of()
        : List.of(HarmFinding.of(Harm.SECRET, summary, items, List.of()));
  }

  private static List<HarmFinding> shared(Plan plan, String application) {
    Set<String> items = new TreeSet<>();
    Set<String> others = new TreeSet<>();
    PlanReaders.of(plan)
        .readers()
        .forEach((item, readers) -> {
          for (String reader : readers) {
            if (!reader.equals(application) && !reader.equals(LayerName.DEFAULTS)) {
              items.add(item);
              others.add(reader);
            }
          }
        });
    String summary =
        "The rollback would change {items} for {applications} too. To roll back only the"
            + " application's own files, add shared=false (--no-shared).";
    return items.isEmpty()
        ? List.of()
        : List.of(HarmFinding.of(Harm.SHARED, summary, items, others));
  }
}
