package dev.muster.client;

import java.util.List;
import java.util.Optional;

/** Watches a group's members. */
record DefaultGroupWatch(String name, WatchRegistry.Handle handle) implements GroupWatch {
  static DefaultGroupWatch of(
      WatchRegistry watches, Resource resource, String name, GroupListener listener) {
    return new DefaultGroupWatch(
        name,
        watches.subscribeShared(
            resource,
            (before, latest) -> {
              Group group = Group.of(name, latest);
              if (before == null || !before.snapshot().isSameVersion(latest.snapshot())) {
                listener.changed(group);
              } else if (before.stale() != latest.stale()) {
                listener.staleness(group);
              }
            }));
  }

  @Override
  public Group group() {
    ResourceView view = handle.watched().view();
    return view == null ? new Group(name, List.of(), 0, true) : Group.of(name, view);
  }

  @Override
  public Optional<MusterException> failure() {
    return handle.subscription().failure();
  }

  @Override
  public void close() {
    handle.subscription().close();
  }
}
