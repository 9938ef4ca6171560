package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.Call;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One poll for many items of a namespace.
 *
 * @param cluster the cluster that the revisions belong to
 * @param minRevision the newest revision that any of the items was read at; an older response is
 *     invalid
 * @param waitSeconds how long the server may wait for a change, or 0 to respond immediately
 * @param sentMillis when the request was created, on the client's timer
 */
record BatchPollRequest(
    String namespace,
    String cluster,
    List<Item> items,
    long minRevision,
    int waitSeconds,
    long sentMillis) {

  /** An item and its known version when the request was created. */
  record Item(WatchedResource watched, WatchedResource.Cursor cursor) {
    String path() {
      return watched.resource().path();
    }
  }

  /** Creates a poll for changes since each item's known version. */
  static BatchPollRequest of(
      String namespace,
      String cluster,
      Collection<WatchedResource> watches,
      int waitSeconds,
      long nowMillis) {
    List<Item> items = new ArrayList<>(watches.size());
    long minRevision = 0;
    boolean allCurrent = true;
    for (WatchedResource watched : watches) {
      WatchedResource.Cursor cursor = watched.cursor(cluster);
      items.add(new Item(watched, cursor));
      minRevision = Math.max(minRevision, cursor.asOf());
      allCurrent &= cursor.isCurrent();
    }
    return new BatchPollRequest(
        namespace, cluster, items, minRevision, allCurrent ? waitSeconds : 0, nowMillis);
  }

  boolean isLongPoll() {
    return waitSeconds > 0;
  }

  boolean includesAny(Set<String> names) {
    return items.stream().anyMatch(item -> names.contains(item.watched().resource().item()));
  }

  /** Returns the elements of the request's {@code items} array, separated by commas. */
  String itemsJson() {
    String head = "{\"namespace\":" + Json.quote(namespace) + ",\"name\":";
    return items.stream()
        .map(item ->
            head
                + Json.quote(item.watched().resource().item())
                + ",\"revision\":"
                + Math.max(0, item.cursor().etag())
                + "}")
        .collect(Collectors.joining(","));
  }

  Call toCall() {
    String body =
        "{\"content\":true,\"revision\":" + minRevision + ",\"items\":[" + itemsJson() + "]}";
    Call call = Call.batchPoll(body.getBytes(StandardCharsets.UTF_8), waitSeconds);
    return minRevision == 0 ? call : call.inCluster(cluster);
  }
}
