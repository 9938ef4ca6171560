package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.agent.Feed;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The items in a folder. Only its listing shows new items, and only their poll shows canaries. */
final class FolderFeed implements Feed<SortedMap<String, ResourceSnapshot>> {
  private final FeedRequests requests;
  private final String path;
  private final ItemsFeed items;

  /** The listing of the last version. */
  private ResourceSnapshot listing = ResourceSnapshot.absent("", 0);

  private String origin = "";

  /** Takes the listing's path, with its query. */
  FolderFeed(FeedRequests requests, String path) {
    this.requests = requests;
    this.path = path;
    this.items = new ItemsFeed(requests, List.of());
  }

  @Override
  public SortedMap<String, ResourceSnapshot> read(boolean isLocal) {
    while (true) {
      ResourceSnapshot latest =
          requests.readPages(path, requests.read(FeedRequests.anonymous(path), isLocal));
      Map<String, Boolean> secrecy = secrecyByName(latest);
      // The client's reads are monotonic, so the following ones need no quorum.
      String latestOrigin = readOrigin();
      if (secrecy.isEmpty() && !latestOrigin.equals(origin)) {
        throw FeedRequests.lacksItems(
            "There are no items to write in namespace '" + requests.context().namespace() + "'.");
      }
      items.follow(secrecy.keySet());
      SortedMap<String, ResourceSnapshot> version = items.refresh(true);
      if (requests.read(unlessChanged(latest), true).status() == 304) {
        listing = latest;
        origin = latestOrigin;
        // A poll's response does not say which of its items are the secrets.
        version.replaceAll((name, item) -> item.withSecrecy(secrecy.getOrDefault(name, true)));
        return version;
      }
    }
  }

  /** Fails if the listing is filtered, because the hidden items would count as deleted. */
  private static Map<String, Boolean> secrecyByName(ResourceSnapshot listing) {
    Map<String, Boolean> secrecy = new HashMap<>();
    for (byte[] json : PagedListReader.split(listing)) {
      JsonBody page = JsonBody.of(json);
      if (page.isSet("filtered")) {
        String detail = "Permission denied. The command needs to read all items.";
        throw new MusterException("not-allowed", 403, detail, Outcome.NOT_DONE, -1, 0, null);
      }
      page.objects("items").forEach(item -> secrecy.put(item.text("name"), item.isSet("secret")));
    }
    return secrecy;
  }

  /** Tells a namespace from an earlier one of the same name, also in another cluster. */
  private String readOrigin() {
    ApiResponse namespace = requests.read(FeedRequests.anonymous(requests.path("")), true);
    return namespace.cluster() + " " + JsonBody.of(namespace).text("created");
  }

  @Override
  public List<CompletableFuture<Boolean>> poll() {
    List<CompletableFuture<Boolean>> polls = new ArrayList<>(items.poll());
    polls.add(requests.poll(unlessChanged(listing)));
    return polls;
  }

  private Call unlessChanged(ResourceSnapshot known) {
    return FeedRequests.anonymous(path).unlessAt(known.modified()).inCluster(known.cluster());
  }
}
