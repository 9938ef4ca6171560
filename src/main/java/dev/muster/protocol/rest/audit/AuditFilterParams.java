package dev.muster.protocol.rest.audit;

import dev.muster.access.identity.Identity;
import dev.muster.audit.AuditFilter;
import dev.muster.audit.AuditLimits;
import dev.muster.audit.AuditOutcome;
import dev.muster.error.MusterException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select audit records. An empty value matches everything. */
public record AuditFilterParams(
    @Parameter(description = "Part of the caller's name, in any case") @RestQuery
        @Nullable String who,
    @Parameter(
            description = "The kind of identity. A token and a user can have the same name",
            schema =
                @Schema(
                    type = SchemaType.STRING,
                    enumeration = {
                      "token",
                      "user",
                      "certificate",
                      "single-sign-on",
                      "sasl",
                      "service-account"
                    }))
        @RestQuery
        @Nullable String kind,
    @Parameter(description = "Part of the author given by the caller, in any case") @RestQuery
        @Nullable String author,
    @Parameter(description = "The caller's address") @RestQuery @Nullable String from,
    @Parameter(description = "Part of an action, such as `config.put` or `reveal`, in any case")
        @RestQuery
        @Nullable String action,
    @Parameter(
            description =
                "Part of a subject or an item, such as `cart.yml` or `shop/cart.yml`, in any case."
                    + " A path such as `namespaces/shop` selects that resource and everything under"
                    + " it")
        @RestQuery
        @Nullable String subject,
    @Parameter(
            description = "The result of the action",
            schema =
                @Schema(
                    type = SchemaType.STRING,
                    enumeration = {"done", "refused", "failed", "unknown"}))
        @RestQuery
        @Nullable String outcome,
    @Parameter(
            description =
                "The start of the time range, such as `2027-01-31T08:00:00Z`, or its first day in UTC,"
                    + " such as `2027-01-31`")
        @RestQuery
        @Nullable String since,
    @Parameter(description = "The end of the time range, or its last day in UTC") @RestQuery
        @Nullable String until) {
  private static final int DATE_CHARS = "2027-01-31".length();
  private static final List<String> KINDS =
      Stream.of(Identity.Kind.values())
          .filter(kind -> kind != Identity.Kind.ANYONE)
          .map(Identity.Kind::text)
          .toList();
  private static final List<String> OUTCOMES =
      Stream.of(AuditOutcome.values()).map(AuditOutcome::text).toList();

  AuditFilter toFilter() {
    Map<String, String> fields = new TreeMap<>();
    add(fields, AuditFilter.WHO, who);
    add(fields, AuditFilter.KIND, oneOf(KINDS, AuditFilter.KIND, kind));
    add(fields, AuditFilter.AUTHOR, author);
    add(fields, AuditFilter.FROM, from);
    add(fields, AuditFilter.ACTION, action);
    add(fields, AuditFilter.SUBJECT, subject == null ? null : subject.replaceFirst("^/", ""));
    add(fields, AuditFilter.OUTCOME, oneOf(OUTCOMES, AuditFilter.OUTCOME, outcome));
    return new AuditFilter(
        since == null || since.isEmpty() ? 0 : epochMillis("since", since, LocalTime.MIN),
        until == null || until.isEmpty()
            ? Long.MAX_VALUE
            : epochMillis("until", until, LocalTime.MAX),
        fields);
  }

  /** Parses a timestamp, or a date, which stands for that time of its day. */
  private static long epochMillis(String name, String value, LocalTime timeOfDate) {
    try {
      OffsetDateTime time =
          value.length() == DATE_CHARS
              ? LocalDate.parse(value).atTime(timeOfDate).atOffset(ZoneOffset.UTC)
              : OffsetDateTime.parse(value);
      return time.toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException malformed) {
      throw MusterException.invalidParameter(
          name, "must be a date or a timestamp, such as 2027-01-31 or 2027-01-31T06:00:00Z");
    }
  }

  private static void add(Map<String, String> fields, String name, @Nullable String value) {
    if (value == null || value.isEmpty()) {
      return;
    }
    if (value.length() > AuditLimits.TEXT_CHARS_MAX) {
      throw MusterException.invalidParameter(
          name, "must be at most " + AuditLimits.TEXT_CHARS_MAX + " characters");
    }
    fields.put(name, value);
  }

  private static @Nullable String oneOf(List<String> allowed, String name, @Nullable String value) {
    if (value != null && !value.isEmpty() && !allowed.contains(value)) {
      throw MusterException.invalidParameter(name, "must be one of " + allowed);
    }
    return value;
  }
}
