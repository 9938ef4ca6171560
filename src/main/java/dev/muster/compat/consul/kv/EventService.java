package dev.muster.compat.consul.kv;

import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Broadcasts user events. Each namespace retains its latest ones. */
@Singleton
public class EventService {
  private static final String NAME = "name";
  private static final String PAYLOAD = "payload";
  private static final String NODE = "node";
  private static final String SERVICE = "service";
  private static final String TAG = "tag";
  private static final String RANDOM = "random";

  private final OptimisticWriter writer;
  private final BlockingQueries queries;

  EventService(OptimisticWriter writer, BlockingQueries queries) {
    this.writer = writer;
    this.queries = queries;
  }

  /** An event's name and payload, and the regular expressions that select its recipients. */
  public record Message(
      String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter) {}

  public record UserEvent(UUID id, long revision, Message message) {
    /** Clients derive a query index from an id by XORing its halves, which gives the revision. */
    static UserEvent of(long random, long revision, Message message) {
      return new UserEvent(new UUID(random, random ^ revision), revision, message);
    }
  }

  public Uni<Versioned<UserEvent>> fire(Call call, String namespace, Message message) {
    long random = UUID.randomUUID().getLeastSignificantBits();
    return call.perform(Action.EVENT_FIRE, KvNodes.EVENTS.address(namespace))
        .submit(
            () ->
                writer.run(
                    KvNodes.EVENTS.path(namespace),
                    state -> append(state, namespace, random, message)),
            revision -> Versioned.at(revision, UserEvent.of(random, revision, message)));
  }

  /** Reads or watches the events that pass a filter, oldest first. The filter runs on a worker. */
  public Uni<Versioned<List<UserEvent>>> list(
      Call call, String namespace, Predicate<Message> filter, ReadOptions options) {
    StateQuery<List<UserEvent>> query =
        new StateQuery<>() {
          @Override
          public Observation<List<UserEvent>> observe(State state) {
            NamespaceChecks.requireExists(state, namespace);
            List<UserEvent> all =
                KvNodes.EVENTS.members(state, namespace).values().stream()
                    .map(EventService::decode)
                    .toList();
            List<UserEvent> selected =
                all.stream().filter(event -> filter.test(event.message())).toList();
            // The oldest retained event is newer than any selected one that has been evicted.
            long floor = all.isEmpty() ? Versioned.ABSENT : all.get(0).revision();
            long latest = selected.isEmpty() ? 0 : selected.get(selected.size() - 1).revision();
            return Observation.of(Math.max(floor, latest), () -> selected)
                .withFingerprint(() -> Bytes.utf8(Long.toString(latest)).array());
          }

          @Override
          public @Nullable Observation<List<UserEvent>> observeInline(State state) {
            return null;
          }
        };
    return call.perform(Action.READ, KvNodes.EVENTS.address(namespace))
        .run(() ->
            queries.poll(call, options, WatchPoint.subtree(KvNodes.EVENTS.path(namespace)), query));
  }

  private static WriteDecision<Long> append(
      State state, String namespace, long random, Message message) {
    NamespaceChecks.requireExists(state, namespace);
    String texts =
        message.name() + message.nodeFilter() + message.serviceFilter() + message.tagFilter();
    Limits.requireAtMost(
        "event.bytes",
        Bytes.utf8(texts).length() + (long) message.payload().length(),
        KvLimits.EVENT_BYTES_MAX,
        "bytes");
    Set<String> retained = KvNodes.EVENTS.members(state, namespace).keySet();
    List<Change> changes = new ArrayList<>(List.of(KvNodes.EVENTS.ensure(namespace)));
    retained.stream()
        .limit(Math.max(0, retained.size() + 1 - KvLimits.EVENTS_MAX))
        .forEach(name -> changes.add(new Change.Delete(KvNodes.EVENTS.path(namespace, name))));
    // The payload is an attribute, because a node with data would block the deletion of its
    // namespace.
    Map<String, String> attributes =
        Map.of(
            NAME, message.name(),
            PAYLOAD, Base64.getEncoder().encodeToString(message.payload().array()),
            NODE, message.nodeFilter(),
            SERVICE, message.serviceFilter(),
            TAG, message.tagFilter(),
            RANDOM, Long.toString(random));
    changes.add(
        new Change.Create(
            KvNodes.EVENTS.path(namespace, "e"),
            Bytes.EMPTY,
            Change.attributes(attributes),
            NodeLifetime.persistent(),
            true));
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(new Guard.Exists(NamespaceNodes.path(namespace))), changes),
        Reply.Done::revision);
  }

  private static UserEvent decode(Node node) {
    Map<String, String> attributes = node.attributes();
    return UserEvent.of(
        Long.parseLong(attributes.getOrDefault(RANDOM, "0")),
        node.stat().createdRevision(),
        new Message(
            attributes.getOrDefault(NAME, ""),
            Bytes.wrap(Base64.getDecoder().decode(attributes.getOrDefault(PAYLOAD, ""))),
            attributes.getOrDefault(NODE, ""),
            attributes.getOrDefault(SERVICE, ""),
            attributes.getOrDefault(TAG, "")));
  }
}
