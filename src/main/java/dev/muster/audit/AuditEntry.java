package dev.muster.audit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An action and its outcome, to be written to the audit log. The constructor accepts any text: it
 * truncates long values and redacts the secret part of any token.
 *
 * @param who the authenticated caller, such as a token's name; empty if there is none
 * @param kind the type of credential, such as {@code token}; empty if there is none
 * @param author the author given by the caller; may be empty
 * @param from the caller's address
 * @param action for example {@code config.put}
 * @param subject the target resource, relative to {@code /api/v1/}
 * @param message the reason given by the caller; may be empty
 * @param code the error code, or null on success
 * @param revision the revision that the action created, or 0
 * @param facts machine-readable details
 * @param items the configuration items that the action has changed or revealed, as resources
 */
public record AuditEntry(
    String who,
    String kind,
    String author,
    String from,
    String action,
    String subject,
    String message,
    AuditOutcome outcome,
    @Nullable String code,
    long revision,
    Map<String, String> facts,
    List<String> items) {
  /**
   * Matches Muster tokens and JWTs. The groups capture the part that is not secret: a token's
   * prefix and name, or a JWT without its signature. The quantifiers are bounded or possessive to
   * keep matching fast.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(muster(?:-[a-z]{1,16})?_[A-Za-z0-9._-]{1,64}_)[0-9A-Fa-f]{8,}"
              + "|((?<![\\w-])eyJ[\\w-]++\\.[\\w-]++\\.)[\\w-]+");

  private static final String ELLIPSIS = "...";

  public AuditEntry {
    who = sanitize(who);
    author = sanitize(author);
    from = sanitize(from);
    subject = sanitize(subject);
    message = sanitize(message);
    SortedMap<String, String> sanitized = new TreeMap<>();
    facts.forEach((name, value) -> sanitized.put(name, sanitize(value)));
    facts = Collections.unmodifiableSortedMap(sanitized);
    items = items.stream().map(AuditEntry::sanitize).toList();
  }

  /** Creates an entry without items. */
  public AuditEntry(
      String who,
      String kind,
      String author,
      String from,
      String action,
      String subject,
      String message,
      AuditOutcome outcome,
      @Nullable String code,
      long revision,
      Map<String, String> facts) {
    this(
        who, kind, author, from, action, subject, message, outcome, code, revision, facts,
        List.of());
  }

  public AuditEntry withItems(List<String> other) {
    return with(facts, other);
  }

  private AuditEntry with(Map<String, String> newFacts, List<String> newItems) {
    return new AuditEntry(
        who, kind, author, from, action, subject, message, outcome, code, revision, newFacts,
        newItems);
  }

  /**
   * Spreads the items over as many entries as their names need. If there are several, each has a
   * fact such as {@code part: 2/7}.
   */
  List<AuditEntry> split() {
    List<List<String>> parts = new ArrayList<>();
    int start = 0;
    int chars = 0;
    for (int i = 0; i < items.size(); i++) {
      chars += items.get(i).length();
      if (chars > AuditLimits.ITEMS_CHARS_MAX) {
        parts.add(items.subList(start, i));
        start = i;
        chars = items.get(i).length();
      }
    }
    if (parts.isEmpty()) {
      return List.of(this);
    }
    parts.add(items.subList(start, items.size()));
    List<AuditEntry> entries = new ArrayList<>();
    for (List<String> part : parts) {
      Map<String, String> numbered = new TreeMap<>(facts);
      numbered.put("part", (entries.size() + 1) + "/" + parts.size());
      entries.add(with(numbered, part));
    }
    return Collections.unmodifiableList(entries);
  }

  /** Creates an entry for the node's own maintenance of its audit log. */
  public static AuditEntry system(String action, Map<String, String> facts) {
    return system(action, "audit", facts);
  }

  /** Creates an entry for something that the node did without a caller. */
  public static AuditEntry system(String action, String subject, Map<String, String> facts) {
    return new AuditEntry("", "", "", "", action, subject, "", AuditOutcome.DONE, null, 0, facts);
  }

  private static String sanitize(String text) {
    boolean mayHoldToken = text.contains("muster") || text.contains("eyJ");
    String redacted = mayHoldToken ? TOKEN.matcher(text).replaceAll("$1$2" + ELLIPSIS) : text;
    if (redacted.length() <= AuditLimits.TEXT_CHARS_MAX) {
      return redacted;
    }
    int end = AuditLimits.TEXT_CHARS_MAX - ELLIPSIS.length();
    return redacted.substring(
            0, Character.isHighSurrogate(redacted.charAt(end - 1)) ? end - 1 : end)
        + ELLIPSIS;
  }
}
