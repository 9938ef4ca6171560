package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.MusterException;
import dev.muster.file.TextFiles;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Values;
import dev.muster.format.parse.Document;
import dev.muster.store.core.LimitExceededException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads {@value #NAME}, which specifies metadata for the files of a directory. */
final class MetadataFile {
  static final String NAME = ".muster.yaml";

  private static final List<String> FIELDS =
      List.of("owner", "description", "labels", "contentType", "secret");

  /** What the file says about one item. Null fields are unspecified. */
  record Entry(MetadataChange change, @Nullable String contentType) {
    static final Entry NONE = new Entry(MetadataChange.NONE, null);
  }

  private final Document document;

  private MetadataFile(Document document) {
    this.document = document;
  }

  /**
   * Returns the valid entries by path, and rejects each invalid one in the bundle.
   *
   * @param paths the files that become items
   */
  static Map<String, Entry> read(byte[] content, Set<String> paths, Bundle.Builder bundle) {
    Map<String, Entry> entries = new HashMap<>();
    Consumer<FormatException> reject =
        invalid -> invalid.problems().forEach(problem -> bundle.reject(NAME, problem.toString()));
    try {
      MetadataFile file =
          new MetadataFile(Document.parse(Format.YAML, TextFiles.toPlainUtf8(content)));
      Member items = fields(file.document.root(), List.of("items")).get("items");
      for (var item :
          (items == null ? Map.<String, Member>of() : members(items.value())).entrySet()) {
        try {
          entries.put(item.getKey(), file.entry(item.getKey(), item.getValue(), paths));
        } catch (FormatException invalid) {
          reject.accept(invalid);
        }
      }
    } catch (FormatException invalid) {
      reject.accept(invalid);
    }
    return entries;
  }

  private Entry entry(String path, Member item, Set<String> paths) {
    if (!paths.contains(path)) {
      throw new FormatException(
          item.name(), "The directory has no file '" + ParseStrings.shorten(path) + "'.");
    }
    Map<String, Member> fields = fields(item.value(), FIELDS);
    MetadataChange change =
        new MetadataChange(
            optional(fields.get("owner"), this::text),
            optional(fields.get("description"), this::text),
            optional(fields.get("labels"), this::labels),
            optional(fields.get("secret"), MetadataFile::flag));
    try {
      change.applyTo(ItemMetadata.NONE);
    } catch (MusterException | LimitExceededException invalid) {
      throw new FormatException(item.name(), String.valueOf(invalid.getMessage()));
    }
    return new Entry(change, optional(fields.get("contentType"), this::contentType));
  }

  private static <T> @Nullable T optional(@Nullable Member field, Function<Value, T> reader) {
    return field == null ? null : reader.apply(field.value());
  }

  private static Map<String, Member> fields(Value value, List<String> known) {
    Map<String, Member> fields = members(value);
    fields.forEach((name, field) -> {
      if (!known.contains(name)) {
        throw new FormatException(
            field.name(),
            "Unknown field '%s'. Expected: %s."
                .formatted(ParseStrings.shorten(name), String.join(", ", known)));
      }
    });
    return fields;
  }

  private static Map<String, Member> members(Value value) {
    if (value instanceof Value.Mapping mapping) {
      return mapping.members();
    }
    throw new FormatException(value.span(), "Expected a mapping. Write {} for an empty one.");
  }

  private SortedMap<String, String> labels(Value value) {
    SortedMap<String, String> labels = new TreeMap<>();
    members(value).forEach((name, label) -> labels.put(name, text(label.value())));
    return labels;
  }

  private String contentType(Value value) {
    String type = text(value);
    if (!Content.isType(type)) {
      throw new FormatException(
          value.span(), "The content type must be " + Content.TYPE_RULE + ".");
    }
    return type;
  }

  /** Returns a scalar as it is written, so that the label value {@code 007} keeps its zeros. */
  private String text(Value value) {
    if (!(value instanceof Scalar scalar) || Values.isNull(value)) {
      throw new FormatException(value.span(), "Expected text. Write \"\" for an empty one.");
    }
    Span span = scalar.span();
    String written = document.text().substring(span.start(), span.end());
    return scalar.type() == ScalarType.STRING
        ? scalar.text()
        : written.substring(written.lastIndexOf(' ') + 1); // Skips an anchor.
  }

  private static boolean flag(Value value) {
    if (value instanceof Scalar scalar && scalar.type() == ScalarType.BOOLEAN) {
      return Boolean.parseBoolean(scalar.text());
    }
    throw new FormatException(value.span(), "Expected true or false.");
  }
}
