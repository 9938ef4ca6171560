package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.Fleet.NONE;
import static dev.muster.supervision.controller.Fleet.NS;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.change.request.ChangeReviews;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.supervision.controller.Pod.Effect;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes the configuration of a {@link Fleet} as a person would, through the real writers. */
final class Author {
  static final List<String> KEYS = List.of("effect", "version");

  /** Who approves the change requests, if anybody. */
  String approver;

  private final Fleet fleet;
  private final LocalStore store;
  private int version;

  Author(Fleet fleet) {
    this.fleet = fleet;
    this.store = fleet.store;
  }

  /** Returns a file that has an effect, and differs from all earlier ones. */
  Content content(Effect effect) {
    return new Content(
        "application/yaml", Bytes.utf8("effect: " + effect + "\nversion: " + ++version));
  }

  /** Publishes an item directly, and returns the revision. */
  long publish(String item, Effect effect) {
    return publish(item, content(effect));
  }

  long publish(String item, Content content) {
    fleet.advanceClock();
    WriteResult result =
        new DirectChanges(store)
            .put(NS, item, content.type(), content.data(), Publication.ANONYMOUS, NONE)
            .join();
    return assertInstanceOf(WriteResult.Written.class, result).revision();
  }

  void rollBack(String item) {
    long previous = Releases.latest(store.local(), NS, item).number() - 1;
    assertInstanceOf(
        WriteResult.Written.class,
        new DirectChanges(store).rollback(NS, item, previous, Publication.ANONYMOUS, NONE).join());
  }

  /**
   * Starts the rollout of a change request that gives items an effect, or deletes them for null.
   */
  long commit(RolloutPlan plan, @Nullable Effect effect, String... items) {
    return propose(plan, () -> effect == null ? null : content(effect), items);
  }

  long propose(RolloutPlan plan, Supplier<Content> content, String... items) {
    fleet.advanceClock();
    var requests = new ChangeRequests(store, new Secrets(MasterKeys.NONE));
    List<Proposal> proposals =
        Stream.of(items)
            .map(item -> new Proposal(item, content.get(), MetadataChange.NONE, null, plan))
            .toList();
    // A deletion is meant to take the file's values from its readers.
    Publication publication = Publication.ANONYMOUS.allowing(Set.of(Harm.DROP));
    WriteResult created = requests.create(NS, proposals, "ann", publication).join();
    long number =
        assertInstanceOf(WriteResult.RequestUpdated.class, created, created::toString).number();
    if (approver != null) {
      long requestVersion = ChangeRequest.find(store.local(), NS, number).version();
      new ChangeReviews(requests)
          .approve(NS, number, requestVersion, new Actor(approver, any -> {}), "")
          .join();
    }
    WriteResult published = requests.publish(NS, number, new Actor("ann", any -> {}), null).join();
    assertInstanceOf(WriteResult.RequestUpdated.class, published, published::toString);
    fleet.exposed.clear();
    return number;
  }

  void update(UnaryOperator<RolloutPlan> change) {
    WriteResult result =
        new RolloutWriter(store)
            .updatePlan(NS, fleet.rollout().first().item(), change, NONE)
            .join();
    assertInstanceOf(WriteResult.Written.class, result, result::toString);
  }

  void abort() {
    new RolloutWriter(store)
        .abort(NS, fleet.rollout().first().item(), Publication.ANONYMOUS, NONE)
        .join();
  }

  void configure(ChangeRule.Update rule, @Nullable RolloutPlan rollout) {
    var update =
        new Namespaces.NamespaceUpdate(
            null, Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null, rollout);
    assertInstanceOf(WriteResult.Written.class, new Namespaces(store).put(NS, update, NONE).join());
  }
}
