package dev.muster.service.config.effective;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.item.Configs;
import dev.muster.service.Addresses;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.watch.View;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.hash.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An effective configuration, for all callers that have the same query, canaries and rights. It
 * holds until one of its own names changes. It has no values except in its encoded body.
 * Thread-safe.
 */
final class EffectiveView extends View {
  /** Roughly what a view holds for each name that its search has looked for. */
  private static final int NAME_BYTES = 200;

  /** The secret items that the search has asked to reveal. */
  final List<String> secrets;

  final ItemWatches.Names names;
  final Reading reading;
  final boolean hasCanary;
  final @Nullable String warning;

  /** Changes with anything that a caller would be sent, except the version. */
  final String fingerprint;

  /** The configuration has been the same since this revision, so any later ETag is current. */
  final long sinceRevision;

  /** The version at the time of the search. The body may contain it. */
  final long bodyVersion;

  /** Held while an event loop searches for the view that replaces this one. */
  final Object successorLock = new Object();

  /** What the search has asked about its caller, with the answers. */
  private final List<Right> rights = new ArrayList<>();

  private final List<Trial> trials;
  private final long searchedRevision;
  private final long layersRevision;
  private final List<List<String>> folders;
  private volatile @Nullable Watchlist watchlist;

  /** A revision up to which none of the names has changed. */
  private volatile long currentRevision;

  private record Right(Verb verb, Address item, boolean isHeld) {}

  private record Trial(String item, Recipient.Served served) {}

  /**
   * Describes a finished search.
   *
   * @param visible the layers without the ignored items that the caller may not read
   */
  EffectiveView(SearchTrace search, Layers found, Layers visible, ItemWatches watches) {
    Recipient searcher = search.recipient;
    String namespace = searcher.namespace();
    secrets = List.copyOf(search.secrets.keySet());
    names =
        watches.items(
            namespace,
            Stream.concat(search.items.stream(), withProfiles(search, found.profiles())));
    // These are the answers that the search has used. The caller's rights may have changed since.
    search.items.forEach(item -> addRight(Verb.READ, namespace, item, true));
    search.secrets.forEach((item, isHeld) -> addRight(Verb.REVEAL, namespace, item, isHeld));
    for (Layers.Ignored ignored : found.ignored()) {
      if (!search.items.contains(ignored.item())) {
        addRight(Verb.READ, namespace, ignored.item(), visible.ignored().contains(ignored));
      }
    }
    trials =
        searcher
            .itemsInTrials()
            .filter(names::includes)
            .map(item -> new Trial(item, searcher.served(item)))
            .toList();
    hasCanary = !searcher.canaries(search.items).isEmpty();
    searchedRevision = searcher.state().revision();
    currentRevision = searchedRevision;
    layersRevision = found.revision();
    folders = search.folders.stream().map(name -> List.of(name.split("/", -1))).toList();
    bodyVersion = version(searcher);
    sinceRevision = Math.min(bodyVersion, names.lastChange());
    fingerprint = Sha256.hex(visible.fingerprint().getBytes(UTF_8));
    warning = searcher.query().client().warningAbout(visible);
    reading = Reading.ofEffective(searcher.query().client(), found.revisions());
  }

  private void addRight(Verb verb, String namespace, String item, boolean isHeld) {
    rights.add(new Right(verb, Addresses.item(namespace, item), isHeld));
  }

  private static Stream<String> withProfiles(SearchTrace search, List<String> profiles) {
    return Stream.concat(
        search.stems.stream(),
        profiles.stream()
            .flatMap(profile -> search.stems.stream().map(stem -> stem + "-" + profile)));
  }

  @Override
  protected int weightBytes() {
    return super.weightBytes() + 3 * reading.request().length() + NAME_BYTES * names.size();
  }

  @Override
  protected boolean isSecret() {
    return !secrets.isEmpty();
  }

  boolean isOutdated() {
    return names.lastChange() > searchedRevision;
  }

  /** Returns whether the caller's own search would have this result. */
  boolean holdsFor(Recipient caller) {
    if (!isCurrentAt(caller.state().revision())) {
      return false;
    }
    for (Trial trial : trials) {
      if (caller.served(trial.item) != trial.served) {
        return false;
      }
    }
    for (Right right : rights) {
      if (caller.call().isAllowed(right.verb, right.item) != right.isHeld) {
        return false;
      }
    }
    return true;
  }

  /** Asks the index only once for each revision, however many callers there are. */
  private boolean isCurrentAt(long revision) {
    if (revision > currentRevision && !isOutdated()) {
      currentRevision = revision;
      return true;
    }
    return searchedRevision <= revision && revision <= currentRevision;
  }

  /**
   * Returns the ETag, which depends only on the state and so is the same on all nodes. A deleted
   * item and an aborted canary leave no revision of their own, so it also grows with unrelated
   * changes.
   */
  long version(Recipient caller) {
    Node root = caller.root();
    long version = Math.max(layersRevision, caller.rolloutRevision());
    if (caller.query().client().configServer() != null) {
      return Math.max(version, root.stat().subtreeRevision());
    }
    for (List<String> folder : folders) {
      version = Math.max(version, nearest(root, folder).stat().childrenRevision());
    }
    return version;
  }

  private static Node nearest(Node root, List<String> path) {
    Node nearest = root;
    for (String name : path) {
      Node child = nearest.child(name);
      if (child == null) {
        break;
      }
      nearest = child;
    }
    return nearest;
  }

  /** Returns the layers' items, as one list for all of the view's listeners. */
  Watchlist watchlist(String namespace, DeliveryTracker tracker) {
    Watchlist list = watchlist;
    if (list == null) {
      SortedMap<Path, Long> revisions = new TreeMap<>();
      reading.revisions().forEach((item, at) -> revisions.put(Configs.path(namespace, item), at));
      list = tracker.share(Watchlist.of(revisions)).reused();
      watchlist = list;
    }
    return list;
  }
}
