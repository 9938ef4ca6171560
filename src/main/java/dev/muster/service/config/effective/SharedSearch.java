package dev.muster.service.config.effective;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.item.Configs;
import dev.muster.service.Addresses;
import dev.muster.service.Permission;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemWatches;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.hash.Sha256;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a layer search, for all callers that have the same query, canaries and rights. It
 * holds until one of its own names changes. Thread-safe.
 */
final class SharedSearch {
  private volatile @Nullable Layers layers;

  /** The secret items that the search has asked to reveal. */
  final List<String> secrets;

  final ItemWatches.Names names;
  final String request;
  final Reading reading;
  final boolean hasCanary;

  /** The configuration has been the same since this revision, so any later ETag is current. */
  final long sinceRevision;

  private final long searchedRevision;
  private final long layersRevision;
  private final List<List<String>> folders;
  private final List<Permission> permissions = new ArrayList<>();
  private final Map<String, CallerView.Served> trials = new HashMap<>();
  private final String digest;

  /**
   * The ignored items that the search has not read, and that a caller may therefore not know of.
   */
  private final List<Layers.Ignored> unread;

  private final Watchlist watchlist;
  private final AtomicBoolean hasSubscriber = new AtomicBoolean();

  SharedSearch(CallerView searcher, Layers found, ItemWatches watches) {
    String namespace = searcher.query.client().namespace();
    layers = found;
    secrets = List.copyOf(searcher.secrets);
    request = searcher.query.cacheKey();
    names =
        watches.items(
            namespace,
            Stream.concat(searcher.items.stream(), withProfiles(searcher.stems, found.profiles())));
    searcher.items.forEach(
        item -> permissions.add(new Permission(Verb.READ, Addresses.item(namespace, item))));
    searcher.secrets.forEach(
        item -> permissions.add(new Permission(Verb.REVEAL, Addresses.item(namespace, item))));
    searcher
        .itemsInTrials()
        .filter(names::includes)
        .forEach(item -> trials.put(item, searcher.served(item)));
    hasCanary = searcher.items.stream().map(trials::get).anyMatch(CallerView.Served.CANARY::equals);

    searchedRevision = searcher.state.revision();
    layersRevision = found.revision();
    folders = searcher.folders.stream().map(name -> List.of(name.split("/", -1))).toList();
    sinceRevision = Math.min(version(searcher), names.lastChange());

    unread = found.filterIgnored(item -> !searcher.items.contains(item)).ignored();
    digest = digest(found.filterIgnored(searcher.items::contains).fingerprint());
    reading = Reading.ofEffective(searcher.query.client(), found.revisions());
    SortedMap<Path, Long> revisions = new TreeMap<>();
    reading.revisions().forEach((item, at) -> revisions.put(Configs.path(namespace, item), at));
    watchlist = Watchlist.of(revisions);
  }

  private static Stream<String> withProfiles(Set<String> stems, List<String> profiles) {
    return Stream.concat(
        stems.stream(),
        profiles.stream().flatMap(profile -> stems.stream().map(stem -> stem + "-" + profile)));
  }

  /** Returns null after {@link #forgetLayers}. A caller that needs the values must then search. */
  @Nullable Layers layers() {
    return layers;
  }

  /** Drops the values. The search can still confirm that a caller's configuration is current. */
  void forgetLayers() {
    layers = null;
  }

  boolean isOutdated() {
    return names.lastChange() > searchedRevision;
  }

  /** Returns whether the caller's own search would have this result. */
  boolean holdsFor(CallerView caller) {
    return searchedRevision <= caller.state.revision()
        && !isOutdated()
        && trials.entrySet().stream()
            .allMatch(each -> caller.served(each.getKey()) == each.getValue())
        && permissions.stream().allMatch(caller::isAllowed);
  }

  /**
   * Returns the ETag, which depends only on the state and so is the same on all nodes. A deleted
   * item and an aborted canary leave no revision of their own, so it also grows with unrelated
   * changes.
   */
  long version(CallerView caller) {
    Node root = caller.root();
    long version = Math.max(layersRevision, caller.rolloutRevision());
    if (caller.query.client().configServer() != null) {
      return Math.max(version, root.stat().subtreeRevision());
    }
    for (List<String> folder : folders) {
      version = Math.max(version, nearest(root, folder).stat().childrenRevision());
    }
    return version;
  }

  private static Node nearest(Node parent, List<String> path) {
    Node child = path.isEmpty() ? null : parent.child(path.get(0));
    return child == null ? parent : nearest(child, path.subList(1, path.size()));
  }

  /**
   * Returns a text that changes with anything that the caller would be sent, except the version.
   */
  String fingerprint(CallerView caller) {
    var visible = unread.stream().filter(each -> caller.mayRead(each.item())).toList();
    return visible.isEmpty() ? digest : digest(digest + visible);
  }

  private static String digest(String text) {
    return HexFormat.of().formatHex(Sha256.of(text.getBytes(UTF_8)));
  }

  /** Returns the layers' items. Only the first subscriber's list counts as memory of its own. */
  Watchlist watchlist(DeliveryTracker tracker) {
    return hasSubscriber.getAndSet(true) ? watchlist.reused() : tracker.share(watchlist);
  }
}
