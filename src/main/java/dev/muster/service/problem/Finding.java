package dev.muster.service.problem;

import dev.muster.store.core.State;
import java.util.Collection;
import java.util.List;

/**
 * A problem before a caller's rights are applied to it.
 *
 * @param items those of a change. In the scope of items, the first visible one is the subject
 * @param request the number of the change request, or 0
 */
public record Finding(
    ProblemKind kind,
    ProblemKind.Harm harm,
    String namespace,
    String subject,
    String detail,
    Collection<String> applications,
    Collection<String> items,
    long request) {
  /** Finds the problems of the add-ons, which the service layer cannot depend on. */
  public interface AddOns {
    List<Finding> find(State state);
  }

  Finding affecting(Collection<String> names) {
    return new Finding(kind, harm, namespace, subject, detail, names, items, request);
  }

  Finding withoutHarm() {
    return new Finding(
        kind, ProblemKind.Harm.NONE, namespace, subject, detail, applications, items, request);
  }

  Finding ofChange(Collection<String> changed, long number) {
    return new Finding(kind, harm, namespace, subject, detail, applications, changed, number);
  }
}
