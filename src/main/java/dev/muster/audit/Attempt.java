package dev.muster.audit;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What somebody tried to do, and what came of it. Takes any text: what is too long is cut, and a
 * token that somebody put where it does not belong loses what is secret of it.
 *
 * @param who is known to have tried it, such as a token's name; empty if nobody was asked
 * @param kind how they are known, such as {@code token}; empty if they are not
 * @param author for whom, as the sender says; empty if they do not
 * @param from the address that it was asked from
 * @param action such as {@code config.put}
 * @param subject what it was done to, as a path of the API below {@code /api/v1/}
 * @param message why, as the sender says; empty if they do not
 * @param code of the problem; null if there was none
 * @param revision that it made; 0 if it made none
 * @param facts what else tells about it, in names that programs know
 */
public record Attempt(
    String who,
    String kind,
    String author,
    String from,
    String action,
    String subject,
    String message,
    Outcome outcome,
    @Nullable String code,
    long revision,
    Map<String, String> facts) {
  /**
   * Tokens have this form so that they can be found; see {@code dev.muster.access.Secret}. Of those
   * of single sign-on, the last part is the signature. Bounded, so that no text takes long.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(muster(?:-[a-z]{1,16})?_[A-Za-z0-9._-]{1,64}_)[0-9A-Fa-f]{8,}"
              + "|((?<![\\w-])eyJ[\\w-]++\\.[\\w-]++\\.)[\\w-]+");

  private static final String CUT = "...";

  public Attempt {
    who = tidy(who);
    author = tidy(author);
    from = tidy(from);
    subject = tidy(subject);
    message = tidy(message);
    SortedMap<String, String> tidied = new TreeMap<>();
    facts.forEach((name, value) -> tidied.put(name, tidy(value)));
    facts = Collections.unmodifiableSortedMap(tidied);
  }

  /** What a node did by itself, to its part of the trail. */
  public static Attempt byNode(String action, Map<String, String> facts) {
    return byNode(action, "audit", facts);
  }

  /** What a node did by itself. */
  public static Attempt byNode(String action, String subject, Map<String, String> facts) {
    return new Attempt("", "", "", "", action, subject, "", Outcome.DONE, null, 0, facts);
  }

  private static String tidy(String text) {
    boolean mayHoldToken = text.contains("muster") || text.contains("eyJ");
    String safe = mayHoldToken ? TOKEN.matcher(text).replaceAll("$1$2" + CUT) : text;
    if (safe.length() <= AuditLimits.TEXT_CHARS_MAX) {
      return safe;
    }
    int end = AuditLimits.TEXT_CHARS_MAX - CUT.length();
    return safe.substring(0, Character.isHighSurrogate(safe.charAt(end - 1)) ? end - 1 : end) + CUT;
  }
}
