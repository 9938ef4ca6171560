package dev.muster.compat.consul.kv;

import dev.muster.config.change.CurrentItem;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/** Gives an item a key's value and flags, as a write through the KV API would. */
public record KeyEdit(Bytes value, long flags) implements ItemEdit {
  @Override
  public @Nullable ItemVersion apply(CurrentItem current) {
    Node item = current.node();
    if (item != null
        && StoredKey.flags(current.metadata()) == flags
        && current.plaintext().data().equals(value)) {
      return new ItemVersion(Content.of(item), current.metadata(), 0, ItemVersion.Validation.NONE);
    }
    StoredKey stored = StoredKey.ofItem(current.state(), current.namespace(), current.name());
    return KeyWrites.edit(stored, value, flags).apply(current);
  }
}
