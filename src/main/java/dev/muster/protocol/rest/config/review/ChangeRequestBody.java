package dev.muster.protocol.rest.config.review;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.config.ConfigLimits;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.ValueEdit;
import dev.muster.protocol.rest.binding.RevisionDeserializer;
import dev.muster.protocol.rest.config.ItemChanges;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The changes of a new or edited change request. */
public record ChangeRequestBody(
    @Schema(minItems = 1, maxItems = ConfigLimits.REQUEST_ITEMS_MAX)
        List<@Nullable ProposedChange> changes) {

  /** Each edit parses its item again. */
  private static final int PROPERTIES_MAX = 100;

  /**
   * A change to one item: exactly one of content, contentBase64, property and delete, or properties
   * with or without a content.
   */
  public record ProposedChange(
      String item,
      @Nullable String contentType,
      @Nullable String content,
      @Nullable String contentBase64,
      @Nullable String charset,
      @Nullable Boolean delete,
      @Nullable String owner,
      @Nullable String description,
      @Nullable Map<String, String> labels,
      @Nullable Boolean secret,
      @JsonDeserialize(using = RevisionDeserializer.class) @Nullable Long base,
      @Nullable PlannedRollout rollout,
      @Nullable PropertyChange property,
      @Schema(minItems = 1, maxItems = PROPERTIES_MAX)
          @Nullable List<@Nullable PropertyChange> properties) {

    /** Returns whether the edits can only apply to the text that their author has seen. */
    private boolean identifiesText() {
      return base != null || content != null || contentBase64 != null;
    }
  }

  /** Sets or deletes one property of an existing item, preserving the rest of its text. */
  @Schema(requiredProperties = "key")
  public record PropertyChange(
      @Nullable String key,
      @Nullable String value,
      @Nullable Boolean delete,
      @Nullable String document,
      @Nullable Integer line) {

    private Proposal.PropertyEdit edit(ProposedChange change, String field) {
      if (key == null || key.isEmpty() || key.length() > ConfigLimits.PROPERTY_KEY_CHARS_MAX) {
        throw MusterException.invalidField(
            field + ".key",
            "must have 1 to " + ConfigLimits.PROPERTY_KEY_CHARS_MAX + " characters");
      }
      if (Boolean.TRUE.equals(delete) == (value != null)) {
        throw MusterException.invalidField(field, "needs either 'value' or 'delete': true");
      }
      if (line != null && line < 1) {
        throw MusterException.invalidField(field + ".line", "must be at least 1");
      }
      if (line != null && document != null) {
        throw MusterException.invalidField(field + ".line", "cannot be combined with 'document'");
      }
      if (line != null && !change.identifiesText()) {
        throw MusterException.invalidField(
            field + ".line",
            "needs the change's 'base', because lines move. Or name the profiles in 'document'");
      }
      if (value != null) {
        Limits.requireAtMost(
            "property.value",
            Bytes.utf8(value).length(),
            ConfigLimits.PROPERTY_VALUE_BYTES_MAX,
            "bytes");
      }
      return new Proposal.PropertyEdit(
          new ValueEdit(key, value, new DocumentChoice(document, line)), false);
    }
  }

  /**
   * Returns the changes, without validating their contents.
   *
   * @throws MusterException if the body is malformed
   */
  public List<Proposal> toChanges() {
    if (changes.isEmpty()) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD, "Field 'changes' must list at least one item.")
          .with("field", ItemChanges.FIELD);
    }
    Limits.requireAtMost("request.items", changes.size(), ConfigLimits.REQUEST_ITEMS_MAX, "items");
    int edits =
        changes.stream()
            .mapToInt(each -> each == null || each.properties == null ? 0 : each.properties.size())
            .sum();
    if (edits > ConfigLimits.REQUEST_ITEMS_MAX) {
      throw MusterException.invalidField(
          ItemChanges.FIELD,
          "must have at most " + ConfigLimits.REQUEST_ITEMS_MAX + " 'properties' in all");
    }
    return ItemChanges.read(
        changes,
        ProposedChange::item,
        (change, item, field) ->
            new Proposal(
                item,
                content(item, change, field),
                metadata(change),
                change.base,
                plan(change, field),
                edits(change, field)));
  }

  private static List<Proposal.PropertyEdit> edits(ProposedChange change, String field) {
    if (change.properties == null) {
      return change.property == null
          ? List.of()
          : List.of(change.property.edit(change, field + ".property"));
    }
    if (change.property != null || Boolean.TRUE.equals(change.delete)) {
      throw MusterException.invalidField(
          field + ".properties", "cannot be combined with 'property' or 'delete'");
    }
    if (change.properties.isEmpty() || change.properties.size() > PROPERTIES_MAX) {
      throw MusterException.invalidField(
          field + ".properties", "must have 1 to " + PROPERTIES_MAX + " entries");
    }
    List<Proposal.PropertyEdit> edits = new ArrayList<>();
    for (PropertyChange property : change.properties) {
      String path = field + ".properties[" + edits.size() + "]";
      if (property == null) {
        throw MusterException.invalidField(path, "must be an object");
      }
      edits.add(property.edit(change, path));
    }
    return edits;
  }

  private static @Nullable Content content(String item, ProposedChange change, String field) {
    Bytes data =
        change.content != null
            ? Bytes.utf8(change.content)
            : change.contentBase64 != null ? bytes(change.contentBase64, field) : null;
    boolean delete = Boolean.TRUE.equals(change.delete);
    long given =
        Stream.of(change.content, change.contentBase64, change.property)
            .filter(Objects::nonNull)
            .count();
    boolean editsCurrent = given == 0 && change.properties != null;
    if (!editsCurrent && given != (delete ? 0 : 1)) {
      throw MusterException.invalidField(
          field,
          "needs exactly one of 'content', 'contentBase64', 'property' and 'delete': true, or 'properties'");
    }
    if (change.charset != null) {
      if (data == null || change.content != null) {
        throw MusterException.invalidField(field + ".charset", "applies only to 'contentBase64'");
      }
      return ItemChanges.content(
          item, change.contentType, data, change.charset, field + ".charset");
    }
    if (change.content != null) {
      return ItemChanges.text(item, change.contentType, change.content);
    }
    return data == null ? null : ItemChanges.content(item, change.contentType, data);
  }

  private static Bytes bytes(String base64, String field) {
    try {
      return Bytes.wrap(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException malformed) {
      throw MusterException.invalidField(field + ".contentBase64", "is not base64");
    }
  }

  private static @Nullable RolloutPlan plan(ProposedChange change, String field) {
    return change.rollout == null ? null : change.rollout.toPlan(field + ".rollout");
  }

  private static MetadataChange metadata(ProposedChange change) {
    return new MetadataChange(
        change.owner,
        change.description,
        change.labels == null ? null : new TreeMap<>(change.labels),
        change.secret);
  }
}
