package dev.muster.config.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.JsonRecords;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a change comes from.
 *
 * @param commits the Git commits that it contains, oldest first
 * @param source the path of the node under which its source keeps the pending changes, or null
 * @param renaming null unless the change was made as a rename
 */
public record Origin(
    Kind kind,
    List<GitCommit> commits,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String source,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Renaming renaming) {
  public static final Origin DIRECT = of(Kind.DIRECT);

  /** An origin shares the attributes of a change request with its message and approvals. */
  private static final int ENCODED_BYTES_MAX = 2_500;

  /** The names are stored. */
  public enum Kind {
    /** A write or rollback by any protocol. */
    DIRECT,
    REQUEST,
    /** An import, copy or restore. */
    IMPORT,
    PROMOTION,
    GIT,
    REGION,
    /** A bridge to another product's server. */
    BRIDGE,
    /** A release of a version that recorded no origins, or the encryption of a copied item. */
    UNKNOWN;

    /** Returns whether the change came from a Git source or another region. */
    public boolean isSource() {
      return this == GIT || this == REGION;
    }

    /** Returns whether the change is known not to have come from a source. */
    public boolean isManual() {
      return !isSource() && this != UNKNOWN;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A Git commit. */
  public record GitCommit(String id, String author, String subject) {}

  public static Origin of(Kind kind) {
    return new Origin(kind, List.of(), null, null);
  }

  public Origin withRenaming(@Nullable Renaming other) {
    return new Origin(kind, commits, source, other);
  }

  /** Returns the name of one of the change's items, and its old name if the change renames it. */
  public Stream<String> namesOf(String item) {
    return Stream.concat(
        Stream.of(item), Stream.ofNullable(renaming == null ? null : renaming.oldName(item)));
  }

  /** Returns the JSON, with as many of the newest commits as fit in an attribute. */
  public String encode() {
    Bytes json = JsonRecords.encode(this);
    return json.length() <= ENCODED_BYTES_MAX
        ? json.utf8()
        : new Origin(kind, commits.subList(1, commits.size()), source, renaming).encode();
  }

  public static Origin decode(String json) {
    return JsonRecords.decode(Bytes.utf8(json), Origin.class);
  }
}
