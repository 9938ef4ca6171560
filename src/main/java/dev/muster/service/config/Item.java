package dev.muster.service.config;

import dev.muster.config.history.ItemDates;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.service.Payload;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An item in a list or a stream. The content of a secret is never included. */
public record Item(
    String name,
    String contentType,
    int size,
    long revision,
    String created,
    String modified,
    String owner,
    String description,
    Map<String, String> labels,
    @Nullable Boolean secret,
    @Nullable String content,
    @Nullable String contentBase64,
    @Nullable Boolean rollout) {
  /** Describes an item with the content of a node: its own, or a rollout's. */
  static Item of(
      State state,
      String namespace,
      String name,
      @Nullable Node published,
      Node node,
      boolean withContent) {
    Node item = published == null ? node : published; // A rollout can add an item.
    ItemMetadata metadata = ItemMetadata.of(item.attributes());
    Payload payload =
        withContent && !ItemMetadata.isSecret(node.attributes())
            ? Payload.of(node.data())
            : Payload.NONE;
    long createdMillis =
        published == null
            ? node.stat().createdMillis()
            : ItemDates.createdMillis(state, namespace, name, published);
    long modifiedMillis =
        node == published
            ? ItemDates.modifiedMillis(state, namespace, name, node)
            : node.stat().modifiedMillis();
    return new Item(
        name,
        Configs.contentType(node),
        node.data().length(),
        node.stat().modifiedRevision(),
        Instant.ofEpochMilli(createdMillis).toString(),
        Instant.ofEpochMilli(modifiedMillis).toString(),
        metadata.owner(),
        metadata.description(),
        metadata.labels(),
        metadata.isSecret() ? true : null,
        payload.content(),
        payload.contentBase64(),
        node == published ? null : true);
  }

  /** Marks an item without content as a secret. */
  Item asSecret() {
    return new Item(
        name,
        contentType,
        size,
        revision,
        created,
        modified,
        owner,
        description,
        labels,
        true,
        null,
        null,
        rollout);
  }
}
