package dev.muster.service.config.history;

import dev.muster.format.Property;
import dev.muster.format.diff.SemanticDiff;
import dev.muster.format.diff.TextDiff;
import dev.muster.service.config.schema.ValidationError;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The differences between two versions of an item. */
public record Diff(
    String namespace,
    String name,
    @Nullable ReleaseSummary from,
    @Nullable ReleaseSummary to,
    boolean same,
    @Nullable String unified,
    @Nullable String note,
    @Nullable List<DiffRow> rows,
    @Nullable List<PropertyDiff> keys,
    @Nullable List<ValidationError> problems) {

  public record DiffRow(
      String kind,
      @Nullable Integer oldLine,
      @Nullable String oldText,
      @Nullable Integer newLine,
      @Nullable String newText) {
    static DiffRow of(TextDiff.Row row) {
      return new DiffRow(
          text(row.kind()),
          row.oldLine() == 0 ? null : row.oldLine(),
          row.oldText(),
          row.newLine() == 0 ? null : row.newLine(),
          row.newText());
    }
  }

  public record PropertyDiff(
      String key, String change, @Nullable DiffValue before, @Nullable DiffValue after) {
    static PropertyDiff of(SemanticDiff.KeyChange change) {
      return new PropertyDiff(
          change.key(),
          text(change.kind()),
          DiffValue.of(change.before()),
          DiffValue.of(change.after()));
    }
  }

  public record DiffValue(String value, String kind, int line) {
    static @Nullable DiffValue of(@Nullable Property property) {
      return property == null
          ? null
          : new DiffValue(property.value(), text(property.kind()), property.line());
    }
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
