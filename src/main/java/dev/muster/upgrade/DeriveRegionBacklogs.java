package dev.muster.upgrade;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.follow.FollowRecord;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.review.ChangeRequest;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each bridge that follows a region a {@link Backlog}. In 0.3.0, its progress held the
 * pending changes.
 */
final class DeriveRegionBacklogs implements Migration {
  private static final String PROGRESS = "progress";

  /** The fields of the old progress that describe pending changes. */
  record Progress(long request, @Nullable List<Stopped> stopped) {}

  record Stopped(long request, boolean rejected, List<String> items, List<String> suspects) {}

  @Override
  public Stream<Command.Transact> pending(State state) {
    return Bridge.list(state).stream().flatMap(bridge -> Stream.ofNullable(migrate(state, bridge)));
  }

  private static Command.@Nullable Transact migrate(State state, Bridge bridge) {
    Path path = FollowRecord.ALL.child(FollowedServers.recordId(bridge));
    Node record = state.tree().find(path);
    Node stored = record == null ? null : record.child(PROGRESS);
    if (record == null || stored == null || Backlog.find(record, PROGRESS) != null) {
      return null;
    }
    Progress progress = JsonRecords.decode(stored.data(), Progress.class);
    List<PendingChange> changes = new ArrayList<>();
    for (Stopped old : Objects.requireNonNullElse(progress.stopped, List.<Stopped>of())) {
      changes.add(
          PendingChange.of(old.items, List.of())
              .withStage(old.rejected ? Stage.REJECTED : Stage.HALTED, old.request, old.suspects));
    }
    ChangeRequest request = ChangeRequest.find(state, bridge.namespace(), progress.request);
    if (request != null && changes.stream().noneMatch(at -> at.request() == progress.request)) {
      // Each reader of a backlog looks up what became of the request.
      changes.add(
          PendingChange.of(request.itemNames().toList(), List.of())
              .withStage(Stage.IN_REVIEW, progress.request, List.of()));
    }
    changes.removeIf(change -> change.items().isEmpty());
    Path requestPath = ChangeRequest.path(bridge.namespace(), progress.request);
    return new Command.Transact(
        List.of(
            new Guard.Unchanged(path, state.revision()),
            Guard.asRead(requestPath, state.tree().find(requestPath))),
        List.of(new Backlog(changes, List.of(), 0, false).put(path)));
  }
}
