package dev.muster.protocol.rest.audit;

import dev.muster.access.Identity;
import dev.muster.audit.AuditLimits;
import dev.muster.audit.Filter;
import dev.muster.audit.Outcome;
import dev.muster.protocol.http.Query;
import dev.muster.service.ServiceException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which records of the audit trail a request asks for. */
final class AuditQuery {
  static final String SINCE = "since";
  static final String UNTIL = "until";

  private static final List<String> TEXTS =
      List.of(
          Filter.WHO,
          Filter.KIND,
          Filter.AUTHOR,
          Filter.FROM,
          Filter.ACTION,
          Filter.SUBJECT,
          Filter.OUTCOME);

  private static final List<String> KINDS =
      Stream.of(Identity.Kind.values())
          .filter(kind -> kind != Identity.Kind.ANYONE)
          .map(Identity.Kind::text)
          .toList();

  static final Set<String> PARAMETERS = Query.names(Set.copyOf(TEXTS), Set.of(SINCE, UNTIL));

  private AuditQuery() {}

  static Filter filter(Query query) {
    Map<String, String> texts = new TreeMap<>();
    for (String name : TEXTS) {
      String text = query.text(name, "");
      if (name.equals(Filter.SUBJECT) && text.startsWith("/")) {
        text = text.substring(1); // as roles have it
      }
      if (text.length() > AuditLimits.TEXT_CHARS_MAX) {
        throw ServiceException.invalidParameter(
            name, "must be at most " + AuditLimits.TEXT_CHARS_MAX + " characters");
      }
      if (!text.isEmpty()) {
        texts.put(name, text);
      }
    }
    String outcome = texts.get(Filter.OUTCOME);
    if (outcome != null && Outcome.of(outcome).isEmpty()) {
      throw ServiceException.invalidParameter(
          Filter.OUTCOME, "must be done, refused, failed or unknown");
    }
    if (!KINDS.contains(texts.getOrDefault(Filter.KIND, KINDS.get(0)))) {
      throw ServiceException.invalidParameter(Filter.KIND, "must be one of " + KINDS);
    }
    return new Filter(millis(query, SINCE, 0), millis(query, UNTIL, Long.MAX_VALUE), texts);
  }

  private static long millis(Query query, String name, long otherwise) {
    return query.text(name, "").isEmpty() ? otherwise : query.millis(name);
  }
}
