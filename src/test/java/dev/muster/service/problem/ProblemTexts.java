package dev.muster.service.problem;

import dev.muster.access.identity.Identity;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;

/** Words problems as a caller with every permission sees them. */
public final class ProblemTexts {
  private ProblemTexts() {}

  static ProblemView.ProblemList list(List<Finding> all, boolean coversMembers) {
    return view().list(view().select(all), coversMembers, Map.of());
  }

  static ProblemView view() {
    var caller = new Caller(Identity.ANYONE, "", "", null, Map.of());
    return new ProblemView(new Call(new Policy(null, null, null, null), caller), State.EMPTY);
  }

  /** Returns a problem's summary and remedy. */
  public static String of(Finding finding) {
    var problem = list(List.of(finding), true).problems().get(0);
    return problem.summary() + " " + problem.remedy();
  }
}
