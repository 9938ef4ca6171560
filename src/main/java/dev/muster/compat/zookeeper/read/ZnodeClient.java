package dev.muster.compat.zookeeper.read;

import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.store.core.Path;

/** A connected client. The callbacks run under the view's lock and must not block. */
public interface ZnodeClient {
  ZnodeCaller caller();

  long sessionId();

  /** Queues an event, which must precede any response from that revision or a later one. */
  void onEvent(long revision, WatchEvent event);

  /** Reports that the client lists a service's instances, as of a revision. */
  default void onInstancesListed(Path service, long revision) {}

  /** Reports that events were compacted. The client must reconnect and restore its watches. */
  void onEventsLost();
}
