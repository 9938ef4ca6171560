package dev.muster.config.check;

import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import org.jspecify.annotations.Nullable;

/** The fast path of the check: recognizes the writes that need no {@link BreakCheck}. */
public final class HarmlessWrites {
  private HarmlessWrites() {}

  /**
   * Returns whether a write obviously neither breaks a running process nor takes a key from it.
   * Fast enough for an event loop.
   *
   * @param before null if the item is new
   * @param after null for a deletion
   */
  public static boolean isHarmless(
      State state, String namespace, String item, @Nullable Node before, @Nullable Node after) {
    if (!isInert(item, after) || !BreakCheck.knowsAllProcesses(state)) {
      return false;
    }
    if (state.tree().find(NamespaceNodes.processes(namespace)) == null) {
      return true;
    }
    var readers = ParsedItemCache.SHARED.inlineReaders();
    var write = new ItemWrite(item, before, after);
    RunningReads reads =
        sparesDirectReaders(write, readers.muster())
            ? RunningReads.withoutSearch(state, namespace, readers)
            : null;
    return reads != null && reads.isUnaffectedBy(write, readers);
  }

  /**
   * Returns whether a version cannot by itself make a configuration fail: it is no layer, or a
   * small one of literal values. Fast enough for an event loop.
   */
  public static boolean isInert(String item, @Nullable Node version) {
    if (version == null) {
      return item.contains(".") && Format.ofName(item).filter(Format::isStructured).isEmpty();
    }
    Content content = Content.of(version);
    if (!content.format(item).isStructured() && LayerName.parse(item) == null) {
      return true;
    }
    try {
      return ItemWrite.isLiteral(ParsedItemCache.SHARED.inlineReader().read(item, version));
    } catch (ParsedItemCache.NeedsWorkerException large) {
      return false;
    }
  }

  /** Returns whether a process that reads the item by itself keeps its access and its keys. */
  private static boolean sparesDirectReaders(ItemWrite write, ParsedItemCache.Reader inline) {
    Node after = write.after();
    if (after == null || write.before() == null) {
      return after != null && !Content.of(after).isEncrypted();
    }
    return write.isStructured()
        ? write.changesOnlyValues(inline)
        : write.keepsKind() && !after.data().isEmpty();
  }
}
