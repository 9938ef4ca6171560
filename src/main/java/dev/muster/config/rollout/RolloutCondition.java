package dev.muster.config.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A fact about a waiting or halted rollout that other parts of Muster decide by. The plan's reason
 * says the same to people, and decides nothing.
 *
 * @param subject empty unless the type names one
 */
public record RolloutCondition(Type type, String subject) {
  public static final RolloutCondition BLOCKED = new RolloutCondition(Type.BLOCKED, "");
  public static final RolloutCondition QUEUED = new RolloutCondition(Type.QUEUED, "");
  public static final RolloutCondition OVERDUE = new RolloutCondition(Type.OVERDUE, "");
  public static final RolloutCondition START_WITHOUT = new RolloutCondition(Type.START_WITHOUT, "");
  public static final RolloutCondition MAY_BE_INTENDED =
      new RolloutCondition(Type.MAY_BE_INTENDED, "");

  /** The names are stored. */
  public enum Type {
    /** The rollout lacks something other than its turn. */
    BLOCKED,
    /** It waits for a process that another rollout has, or for that rollout's step. */
    QUEUED,
    /** It lacks only time, but more than its step had planned. That is no event and no problem. */
    OVERDUE,
    /** After a whole step, it still cannot overtake the change to the item that is the subject. */
    CANNOT_OVERTAKE,
    /** Its retest needs the canaries that have started with the change to restart without it. */
    START_WITHOUT,
    /** It has halted because the client that is the subject has rejected the change. */
    REJECTED_BY,
    /** Its failure is one that {@code requests=ignore} accepts. */
    MAY_BE_INTENDED
  }

  static String encode(Set<RolloutCondition> conditions) {
    return conditions.stream()
        .map(each -> each.type + "=" + URLEncoder.encode(each.subject, UTF_8))
        .sorted()
        .collect(Collectors.joining(" "));
  }

  /** Skips the types of a newer release. */
  static Set<RolloutCondition> decode(String text) {
    Set<RolloutCondition> conditions = new HashSet<>();
    for (String field : text.split(" ", -1)) {
      for (Type type : Type.values()) {
        if (field.startsWith(type + "=")) {
          String subject = field.substring(field.indexOf('=') + 1);
          conditions.add(new RolloutCondition(type, URLDecoder.decode(subject, UTF_8)));
        }
      }
    }
    return Set.copyOf(conditions);
  }
}
