package dev.muster.config.check;

import dev.muster.config.application.ItemWrite;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import org.jspecify.annotations.Nullable;

/** The fast path of the check: recognizes the writes that need no {@link ChangeImpact}. */
public final class HarmlessWrites {
  private HarmlessWrites() {}

  /**
   * Returns whether a write obviously neither breaks a running process nor takes a key from it, and
   * leaves a layer with keys. Fast enough for an event loop.
   *
   * @param before null if the item is new
   * @param after null for a deletion
   */
  public static boolean isHarmless(
      State state, String namespace, String item, @Nullable Node before, @Nullable Node after) {
    boolean isInert =
        after == null ? isInertDeletion(state, namespace, item) : isInert(item, after);
    if (!isInert || !Processes.areAllRecorded(state)) {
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

  /** Returns whether an edit cannot by itself make a configuration fail, or take a file from it. */
  static boolean isInert(State state, String namespace, Preview.Edit edit) {
    Content content = edit.content();
    if (content == null) {
      return isInertDeletion(state, namespace, edit.item());
    }

    return edit.writesSecret()
        ? !mayBeLayer(edit.item(), content)
        : isInert(edit.item(), content.toNode());
  }

  /** Returns whether a version is no layer, or a small one that has keys with literal values. */
  private static boolean isInert(String item, Node version) {
    if (!mayBeLayer(item, Content.of(version))) {
      return true;
    }
    try {
      ParsedItem parsed = ParsedItemCache.SHARED.inlineReader().read(item, version);
      return ItemWrite.isLiteral(parsed) && parsed.size().properties() > 0;
    } catch (ParsedItemCache.NeedsWorkerException large) {
      return false;
    }
  }

  private static boolean mayBeLayer(String item, Content content) {
    return content.format(item).isStructured() || LayerName.parse(item) != null;
  }

  private static boolean isInertDeletion(State state, String namespace, String item) {
    return item.contains(".")
        && Format.ofName(item).filter(Format::isStructured).isEmpty()
        && !EnvFileReaders.isEnvFile(state, namespace, item);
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
