package dev.muster.protocol.rest.config.delivery;

import dev.muster.config.Namespaces;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.item.Configs;
import dev.muster.core.Path;
import dev.muster.core.PlainText;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Subscriptions;
import dev.muster.subscriber.Followed;
import dev.muster.subscriber.Kind;
import dev.muster.subscriber.Listeners;
import dev.muster.subscriber.Subscription;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link Listeners} of the requests by which clients follow configuration. One that neither
 * waits nor says what its client has only looks.
 */
@Singleton
public class Listenings {
  private final Listeners listeners;
  private final DeliveryRecorder deliveries;

  Listenings(Listeners listeners, DeliveryRecorder deliveries) {
    this.listeners = listeners;
    this.deliveries = deliveries;
  }

  /** What is followed, by a client that has a revision of it; absent if there can be nothing. */
  @FunctionalInterface
  public interface Target {
    @Nullable Followed at(long revision);
  }

  public static Target item(Path path) {
    return revision -> Followed.item(path.toString(), revision);
  }

  public static Target prefix(String namespace, String prefix) {
    if (PlainText.firstFault(prefix).isPresent()) {
      return revision -> null; // no item has such a name
    }
    return revision -> Followed.prefix(folder(namespace) + prefix, revision);
  }

  /** What the paths of a namespace's items begin with. */
  static String folder(String namespace) {
    return Namespaces.configs(namespace) + "/";
  }

  /** A GET that may be one of a listener. */
  public Subscription poll(RoutingContext context, Query query, Target target) {
    List<Long> known = EntityTag.known(context);
    boolean listens = !known.isEmpty() || Headers.waitSeconds(context) > 0;
    // Who has several versions has the newest of them.
    return !listens || query.text(Query.CURSOR) != null
        ? Subscription.NONE
        : follow(
            context,
            Kind.POLL,
            target.at(known.isEmpty() ? Followed.UNSAID : Collections.max(known)));
  }

  /** A poll of many items; the caller leaves the seat. */
  public Subscription poll(RoutingContext context, Watchlist list) {
    return follow(context, Kind.POLL, new Many(list));
  }

  /**
   * A stream.
   *
   * @param from the revision up to which the client has seen all; negative if it does not say
   */
  public Subscription stream(RoutingContext context, Target target, long from) {
    Subscription seat = follow(context, Kind.STREAM, target.at(from < 0 ? Followed.UNSAID : from));
    context.addEndHandler(ended -> seat.leave());
    return seat;
  }

  /** A poll for many that waits, from when it begins to. */
  public Uni<HttpResult> waiting(RoutingContext context, Watchlist list, Uni<HttpResult> answer) {
    return Uni.createFrom()
        .deferred(
            () -> {
              Subscription seat = poll(context, list);
              return answer
                  .onTermination()
                  .invoke(
                      (told, failure, cancelled) -> {
                        if (told != null) {
                          seat.told(told.revision());
                        }
                        seat.leave();
                      });
            });
  }

  /** A poll for many that is answered at once, from what there is at a revision. */
  public void answered(RoutingContext context, Watchlist list, long revision) {
    Subscription seat = poll(context, list);
    seat.told(revision);
    seat.leave();
  }

  private Subscription follow(RoutingContext context, Kind kind, @Nullable Followed followed) {
    if (followed == null) {
      return Subscription.NONE;
    }
    String client = Subscriptions.client(context);
    boolean isOfPrefix = followed instanceof Followed.One one && one.isPrefix();
    if (client != null && kind == Kind.POLL && !isOfPrefix && deliveries.isTurnOf(client)) {
      note(client, followed);
    }
    return listeners.follow(
        Subscriptions.identity(context, client),
        kind,
        Subscriptions.view(context.request().query()),
        followed);
  }

  /** Who has waited for long without a change is not forgotten. */
  private void note(String client, Followed followed) {
    for (int i = 0; i < followed.size(); i++) {
      Path path = Path.trusted(followed.path(i));
      if (followed.revision(i) > 0) {
        deliveries.has(path.segment(1), Configs.name(path), client, followed.revision(i));
      }
    }
  }

  /** Costs one object: the list is the one that the poll itself has. */
  private record Many(Watchlist list) implements Followed {
    @Override
    public int size() {
      return list.size();
    }

    @Override
    public String path(int index) {
      return list.path(index);
    }

    @Override
    public long revision(int index) {
      return list.revision(index);
    }

    @Override
    public int indexOf(String path) {
      return list.indexOf(path);
    }

    @Override
    public Object sameItems() {
      return list.sameItems();
    }

    @Override
    public int hashOfItems() {
      return list.hashOfItems();
    }

    @Override
    public int weight() {
      return list.isShared() ? 0 : list.size();
    }
  }
}
