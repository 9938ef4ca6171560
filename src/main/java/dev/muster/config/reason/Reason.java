package dev.muster.config.reason;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Why a change waits, halts or passes, as a list of statements. It is for people: no decision
 * depends on it. Immutable.
 *
 * <p>A reason is stored twice: as its {@link #evidence}, and as its {@link #text} for members that
 * do not know one of its kinds.
 */
public record Reason(List<Statement> statements) {
  public static final Reason NONE = new Reason(List.of());

  private static final String EVIDENCE_SUFFIX = "-evidence";

  /** Further statements are dropped, because the text has no room for them. */
  private static final int STATEMENTS_MAX = 24;

  /** One sentence, with the names and numbers that its kind takes. */
  public record Statement(ReasonKind kind, List<String> values) {
    private String encode() {
      return Stream.concat(Stream.of(kind.name()), values.stream())
          .map(field -> URLEncoder.encode(field, UTF_8))
          .collect(Collectors.joining(","));
    }

    private static Statement decode(String text) {
      List<String> fields =
          Stream.of(text.split(",", -1)).map(field -> URLDecoder.decode(field, UTF_8)).toList();
      return new Statement(ReasonKind.valueOf(fields.get(0)), fields.subList(1, fields.size()));
    }
  }

  /** Returns a reason of which only the words are known. */
  public static Reason of(String text) {
    return text.isBlank() ? NONE : ReasonKind.TEXT.of(text);
  }

  public Reason and(Reason more) {
    return new Reason(
        Stream.concat(statements.stream(), more.statements.stream())
            .limit(STATEMENTS_MAX)
            .toList());
  }

  public boolean isEmpty() {
    return statements.isEmpty();
  }

  /** Returns the kinds of the statements, which stay the same while only the numbers change. */
  public List<ReasonKind> kinds() {
    return statements.stream().map(Statement::kind).toList();
  }

  public boolean has(ReasonKind kind) {
    return kinds().contains(kind);
  }

  /** Returns whether a statement of a kind has a subject as its first value. */
  public boolean has(ReasonKind kind, String subject) {
    return statements.stream()
        .anyMatch(each -> each.kind == kind && each.values.get(0).equals(subject));
  }

  public Reason without(ReasonKind kind) {
    return filter(each -> each.kind != kind);
  }

  /** Removes the statements that name processes to restart, which the next restart makes untrue. */
  public Reason withoutRestartRequests() {
    return without(ReasonKind.RESTART_WITHOUT).without(ReasonKind.MUSTER_RESTARTS);
  }

  /**
   * Removes the statements that may quote the content of these items. A client's message names no
   * item, so only the fact of its rejection stays.
   */
  public Reason withoutQuotes(Set<String> items) {
    List<Statement> kept = new ArrayList<>();
    for (Statement each : statements) {
      boolean quotesItem =
          each.kind == ReasonKind.CHANGED_KEYS || each.kind == ReasonKind.START_REPORT;
      if (each.kind == ReasonKind.CLIENT_MESSAGE) {
        kept.add(new Statement(ReasonKind.REJECTED_BY, each.values.subList(0, 1)));
      } else if (!quotesItem || !items.contains(each.values.get(0))) {
        kept.add(each);
      }
    }
    return new Reason(kept);
  }

  public Reason filter(Predicate<Statement> test) {
    return new Reason(statements.stream().filter(test).toList());
  }

  /**
   * Returns the words for events and logs, without the {@linkplain ReasonKind#isDetail details}.
   */
  public String text() {
    return shorten(text(each -> !each.kind.isDetail()));
  }

  /** Returns the words of the statements that a caller may see. */
  public String text(Predicate<Statement> maySee) {
    return statements.stream()
        .filter(maySee)
        .map(each -> each.kind.word(each.values))
        .collect(Collectors.joining(" "));
  }

  static String shorten(String text) {
    return DisplayText.oneLine(text, ConfigLimits.ROLLOUT_REASON_CHARS_MAX);
  }

  /** Returns the stored form of the statements, or null if the text says it all. */
  public @Nullable String evidence() {
    return equals(of(text()))
        ? null
        : statements.stream().map(Statement::encode).collect(Collectors.joining(" "));
  }

  /** Reads a stored reason. */
  public static Reason decode(String text, @Nullable String evidence) {
    try {
      return evidence == null
          ? of(text)
          : new Reason(Stream.of(evidence.split(" ", -1)).map(Statement::decode).toList());
    } catch (IllegalArgumentException kindOfNewerRelease) {
      return of(text);
    }
  }

  /** Stores the text in the named attribute, and the evidence beside it. */
  public PSortedMap<String, String> addTo(PSortedMap<String, String> attributes, String name) {
    String evidence = evidence();
    String key = name + EVIDENCE_SUFFIX;
    return (evidence == null ? attributes.minus(key) : attributes.plus(key, evidence))
        .plus(name, text());
  }

  /** Reads what {@link #addTo} has stored. */
  public static Reason read(Map<String, String> attributes, String name) {
    return decode(attributes.getOrDefault(name, ""), attributes.get(name + EVIDENCE_SUFFIX));
  }
}
