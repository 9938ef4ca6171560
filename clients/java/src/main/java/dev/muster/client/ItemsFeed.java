package dev.muster.client;

import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Call;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Items that are read together, with their canaries. A read fails while one of them is missing. */
final class ItemsFeed implements Feed<SortedMap<String, ResourceSnapshot>> {
  private final FeedRequests requests;
  private final String namespace;
  private final SortedMap<String, ResourceSnapshot> items = new TreeMap<>();

  ItemsFeed(FeedRequests requests, Collection<String> names) {
    this.requests = requests;
    this.namespace = requests.context().namespace();
    follow(names);
  }

  /** Replaces the set of items, and keeps the content of those that stay. */
  void follow(Collection<String> names) {
    items.keySet().retainAll(names);
    names.forEach(name -> items.putIfAbsent(name, ResourceSnapshot.absent("", 0)));
  }

  @Override
  public SortedMap<String, ResourceSnapshot> read(boolean isLocal) {
    SortedMap<String, ResourceSnapshot> latest = refresh(isLocal);
    latest.forEach((name, item) -> {
      if (!item.exists()) {
        throw FeedRequests.lacksItems(
            "The item '" + name + "' does not exist in namespace '" + namespace + "'.");
      }
    });
    return latest;
  }

  /** Like {@link #read}, but also returns the items that do not exist. */
  SortedMap<String, ResourceSnapshot> refresh(boolean isLocal) {
    for (boolean hasMore = !items.isEmpty(); hasMore; ) {
      var response = BatchPollResponse.of(requests.read(request(true), isLocal));
      items.replaceAll(
          (name, known) -> response.changed().getOrDefault(ApiPaths.item(namespace, name), known));
      hasMore = response.more();
    }
    return new TreeMap<>(items);
  }

  @Override
  public List<CompletableFuture<Boolean>> poll() {
    return items.isEmpty()
        ? List.of()
        : List.of(
            requests.poll(
                request(false), response -> !JsonBody.of(response).objects("changed").isEmpty()));
  }

  /** Names the revisions that this feed has, after it has forgotten those of another cluster. */
  private Call request(boolean withContent) {
    String cluster = requests.context().calls().cluster().identity();
    items.replaceAll((name, item) ->
        item.cluster().equals(cluster) ? item : ResourceSnapshot.absent(cluster, 0));
    var json = new StringJoiner(",", "{\"content\":" + withContent + ",\"items\":[", "]}");
    String head = "{\"namespace\":" + Json.quote(namespace) + ",\"name\":";
    items.forEach((name, item) ->
        json.add(head + Json.quote(name) + ",\"revision\":" + item.modified() + "}"));
    return Call.batchPoll(Texts.utf8(json.toString()), 0).inCluster(cluster);
  }
}
