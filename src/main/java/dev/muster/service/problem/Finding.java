package dev.muster.service.problem;

import dev.muster.store.core.State;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A problem before a caller's rights are applied to it.
 *
 * @param items those of a change. In the scope of items, the first visible one is the subject
 * @param request the number of the change request, or 0
 * @param clues null unless the timeline of an affected application may have the cause
 */
public record Finding(
    ProblemKind kind,
    ProblemKind.Severity severity,
    ProblemKind.Harm harm,
    String namespace,
    String subject,
    String detail,
    Collection<String> applications,
    Collection<String> items,
    long request,
    @Nullable Clues clues) {
  /** Finds the problems of the add-ons, which the service layer cannot depend on. */
  public interface AddOns {
    List<Finding> find(State state);
  }

  Finding affecting(Collection<String> names) {
    return new Finding(
        kind, severity, harm, namespace, subject, detail, names, items, request, clues);
  }

  Finding rated(ProblemKind.Severity rating, ProblemKind.Harm hurt) {
    return new Finding(
        kind, rating, hurt, namespace, subject, detail, applications, items, request, clues);
  }

  Finding ofChange(Collection<String> changed, long number) {
    return new Finding(
        kind, severity, harm, namespace, subject, detail, applications, changed, number, clues);
  }

  Finding with(@Nullable Clues found) {
    return new Finding(
        kind, severity, harm, namespace, subject, detail, applications, items, request, found);
  }
}
