package dev.muster.bridge.follow;

import dev.muster.config.DisplayText;
import dev.muster.store.leader.GuardedStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Something that a standby would lack after its promotion.
 *
 * @param name that of the item, label, webhook, role, token, user or namespace, the URL of
 *     Prometheus, or empty
 */
public record FailoverGap(String kind, String name, String detail) {
  public static final String ITEMS = "items";
  public static final String SETTINGS = "settings";
  public static final String SOURCE = "source";
  public static final String LABEL = "label";
  public static final String WEBHOOK = "webhook";
  public static final String PROMETHEUS = "prometheus";
  public static final String ACCESS = "access";
  public static final String NAMESPACE = "namespace";
  public static final String OLD_PRIMARY = "old-primary";

  private static final int PER_KIND_MAX = 50;
  private static final int CHARS_MAX = 500;

  /** Returns short, single lines, and a count in place of a kind's further gaps. */
  public static List<FailoverGap> shorten(List<FailoverGap> gaps) {
    Map<String, List<FailoverGap>> byKind = new LinkedHashMap<>();
    gaps.forEach(gap -> byKind.computeIfAbsent(gap.kind, first -> new ArrayList<>()).add(gap));
    List<FailoverGap> shown = new ArrayList<>();
    byKind.forEach((kind, all) -> {
      all.stream().limit(PER_KIND_MAX).map(FailoverGap::forDisplay).forEach(shown::add);
      if (all.size() > PER_KIND_MAX) {
        String rest = "And %d more.".formatted(all.size() - PER_KIND_MAX);
        shown.add(new FailoverGap(kind, "", rest).forDisplay());
      }
    });
    return shown;
  }

  private FailoverGap forDisplay() {
    return new FailoverGap(
        DisplayText.oneLine(kind, CHARS_MAX),
        DisplayText.oneLine(name, CHARS_MAX),
        DisplayText.oneLine(detail, CHARS_MAX));
  }

  /** Runs a part of a sync, and adds a gap if it fails for a reason of its own. */
  static void attempt(List<FailoverGap> gaps, String kind, String name, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException failure) {
      if (GuardedStore.isInterruption(failure)) {
        throw failure;
      }
      gaps.add(new FailoverGap(kind, name, Follower.describe(GuardedStore.unwrap(failure))));
    }
  }
}
