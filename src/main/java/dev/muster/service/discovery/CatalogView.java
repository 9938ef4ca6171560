package dev.muster.service.discovery;

import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An immutable part of the catalog. It decodes lazily, so adapters can cache their encodings. */
public abstract sealed class CatalogView permits ServiceView, ServiceSet, NamespaceView {
  private static final Object EMPTY = new Object();

  final State state;
  final @Nullable Node node;

  CatalogView(State state, @Nullable Node node) {
    this.state = state;
    this.node = node;
  }

  /** Returns the revision of the latest change to anything in this view. */
  public long version() {
    return node == null ? Versioned.ABSENT : node.stat().subtreeRevision();
  }

  /** Returns an object that stays the same ({@code ==}) until the content changes. */
  public Object identity() {
    return node == null ? EMPTY : node;
  }

  /**
   * Observes a response that identical requests share. It is encoded once for each change.
   *
   * @param variant changes with any data outside this view that the response depends on
   */
  public Observation<byte[]> observe(
      Views views, String key, long variant, boolean isSlow, Supplier<byte[]> encode) {
    return views.observe(key, identity(), variant, version(), isSlow, encode);
  }

  /** Returns whether other callers may see other content, so that no encoding can be shared. */
  public boolean isCallerSpecific() {
    return false;
  }

  /** Returns whether decoding all of the content is too slow for an event loop. */
  public boolean isLarge() {
    return node != null && node.subtreeBytes() > Workers.INLINE_BYTES_MAX;
  }
}
