package dev.muster.protocol.rest.config.effective;

import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.config.ItemChanges;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The changes to preview, and a value for the namespace setting {@code appNamedLayers}. */
public record PreviewBody(
    @Schema(maxItems = EffectiveLimits.PREVIEW_CHANGES_MAX)
        @Nullable List<@Nullable ItemChange> changes,
    @Nullable Boolean appNamedLayers) {

  public record ItemChange(
      String item,
      @Nullable String contentType,
      @Nullable String content,
      @Nullable Boolean delete) {}

  /**
   * Converts the changes to edits, without validating their content.
   *
   * @throws MusterException if a change is malformed
   */
  public List<Preview.Edit> edits() {
    if (changes == null && appNamedLayers != null) {
      return List.of();
    }
    if (changes == null) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD, "The field 'changes' or 'appNamedLayers' is required.")
          .with("field", ItemChanges.FIELD);
    }
    if (changes.size() > EffectiveLimits.PREVIEW_CHANGES_MAX) {
      throw MusterException.invalidField(
          ItemChanges.FIELD,
          "must have at most " + EffectiveLimits.PREVIEW_CHANGES_MAX + " changes");
    }
    return ItemChanges.read(changes, ItemChange::item, PreviewBody::edit);
  }

  private static Preview.Edit edit(ItemChange change, String item, String field) {
    boolean delete = change.delete != null && change.delete;
    if (delete == (change.content != null)) {
      throw MusterException.invalidField(field, "must have either 'content' or 'delete': true");
    }
    return new Preview.Edit(
        item,
        change.content == null ? null : ItemChanges.text(item, change.contentType, change.content));
  }
}
