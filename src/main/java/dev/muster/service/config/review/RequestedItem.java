package dev.muster.service.config.review;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.MetadataDiff;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.Payload;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.config.schema.ValidationError;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The proposed state of one item. {@code moved} means that the item has changed since revision
 * {@code base}, and {@code differs} lists the metadata fields that would change.
 */
public record RequestedItem(
    String item,
    boolean delete,
    @Nullable String contentType,
    @Nullable String content,
    @Nullable String contentBase64,
    boolean secret,
    @Nullable String owner,
    @Nullable String description,
    @Nullable Map<String, String> labels,
    List<String> differs,
    List<MetadataDiff> metadata,
    @Nullable PlannedRollout rollout,
    @Nullable Long rollback,
    long base,
    boolean moved,
    @Nullable String unified,
    @Nullable String problem,
    List<ValidationError> problems) {

  static RequestedItem of(
      State state,
      String namespace,
      ChangeRequest request,
      ChangeRequest.Item item,
      @Nullable Rejected rejection) {
    boolean open = request.resolution() == null;
    Node current = Configs.find(state, namespace, item.name());
    Content content = item.content();
    boolean isOfSecret = request.isSecret(state, namespace, item.name());
    boolean secret = content != null && (content.isEncrypted() || isOfSecret);
    Payload payload = content == null || secret ? Payload.NONE : Payload.of(content.data());
    List<MetadataDiff> metadata =
        content == null
            ? List.of()
            : MetadataDiff.between(current, content, item.rebased(state, namespace).metadata());
    RolloutPlan plan = request.planOf(item);
    return new RequestedItem(
        item.name(),
        item.isDeletion(),
        content == null ? null : content.type(),
        payload.content(),
        payload.contentBase64(),
        secret,
        content == null ? null : item.metadata().owner(),
        content == null ? null : item.metadata().description(),
        content == null ? null : item.metadata().labels(),
        current == null ? List.of() : changedFields(metadata),
        metadata,
        plan == null ? null : PlannedRollout.of(plan),
        item.origin() == 0 ? null : item.origin(),
        item.base(),
        open && item.isOutdated(state, namespace),
        secret || isOfSecret ? null : diff(state, namespace, request, item),
        rejection == null ? null : rejection.detail(),
        ValidationError.allOf(rejection));
  }

  private static List<String> changedFields(List<MetadataDiff> metadata) {
    Set<String> changed =
        metadata.stream().map(diff -> diff.field().split("\\.", 2)[0]).collect(Collectors.toSet());
    return Stream.of("type", "owner", "description", "labels")
        .filter(field -> changed.contains(field.equals("type") ? "contentType" : field))
        .toList();
  }

  /** A published request has no contents, so its diff comes from its canary or its release. */
  private static @Nullable String diff(
      State state, String namespace, ChangeRequest request, ChangeRequest.Item item) {
    String name = item.name();
    Content current = content(Configs.find(state, namespace, name));
    if (request.resolution() == null
        || item.content() != null
        || (item.isDeletion() && request.outcome() == ChangeRequest.Outcome.ABORTED)) {
      return diff(name, current, item.content());
    }
    Rollout rollout = request.rollout(state, namespace, name);
    if (rollout != null) {
      return diff(name, current, content(Configs.asItem(rollout.content())));
    }
    Release release = request.release(state, namespace, name);
    Release previous =
        release == null ? null : Releases.find(state, namespace, name, release.number() - 1);
    return release == null || (previous == null && item.base() != 0)
        ? null
        : diff(name, content(previous), content(release));
  }

  private static @Nullable String diff(
      String name, @Nullable Content before, @Nullable Content after) {
    return (before != null && before.isEncrypted()) || (after != null && after.isEncrypted())
        ? null
        : ContentDiff.unified(name, before, name + " (requested)", after);
  }

  private static @Nullable Content content(@Nullable Node item) {
    return item == null ? null : Content.of(item);
  }

  private static @Nullable Content content(@Nullable Release release) {
    return release == null || release.action() == Releases.Action.DELETED
        ? null
        : release.itemContent();
  }
}
