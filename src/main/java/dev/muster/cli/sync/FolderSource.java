package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Items, each as a file.
 *
 * @param prefix the start of the items' names, which the files' names lack
 */
record FolderSource(Feed<SortedMap<String, ResourceSnapshot>> feed, String prefix)
    implements SyncSource {
  @Override
  public Snapshot read(boolean isLocal) {
    SortedMap<String, ResourceSnapshot> items = feed.read(isLocal);
    var mask =
        new SecretMask(
            items.values().stream()
                .filter(ResourceSnapshot::isSecret)
                .map(item -> new String(item.content(), UTF_8))
                .toList());
    Snapshot snapshot = new Snapshot(new TreeMap<>(), new TreeMap<>(), mask);
    items.forEach((name, item) -> {
      snapshot.files().put(name.substring(prefix.length()), item.content());
      snapshot.revisions().put(name, item.modified());
    });
    return snapshot;
  }

  @Override
  public boolean awaitChange(Agent agent) throws InterruptedException {
    return agent.awaitChange(feed.poll());
  }
}
