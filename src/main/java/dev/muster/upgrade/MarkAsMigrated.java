package dev.muster.upgrade;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The last step. It records the newest feature's number, so that later leaders need not search the
 * data for the forms from before that feature.
 */
final class MarkAsMigrated implements Migration {
  private static final Path MARK = Path.of("/muster/migrated");
  private static final Bytes VERSION = Bytes.utf8(Integer.toString(Feature.NEWEST.number()));

  /** Returns whether a leader has finished the migrations of the release that added a feature. */
  static boolean isMarked(State state, Feature feature) {
    Node mark = state.tree().find(MARK);
    return mark != null && Integer.parseInt(mark.data().utf8()) >= feature.number();
  }

  @Override
  public Stream<Command.Transact> pending(State state) {
    Change mark = new Change.Put(MARK, VERSION, Change.attributes(Map.of()));
    return isMarked(state, Feature.NEWEST)
        ? Stream.empty()
        : Stream.of(new Command.Transact(List.of(), List.of(mark)));
  }
}
