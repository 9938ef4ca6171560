package dev.muster.outbox;

import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pcollections.TreePMap;

/** An in-memory store with the namespace {@code shop} and a clock that the test sets. */
public final class WebhookFixture {
  public long nowMillis = 1_800_000_000_000L;
  public final LocalStore store = new LocalStore(() -> nowMillis, Runnable::run);

  public WebhookFixture() {
    new Namespaces(store).put("shop", "", new Precondition.None()).join();
  }

  public long commit(List<Change> changes) {
    return ((Reply.Done) store.submit(new Command.Transact(List.of(), changes)).join()).revision();
  }

  public void putWebhook(String name, String... events) {
    Path path = Webhook.path("shop", name);
    var settings =
        new Webhook.Settings("http://127.0.0.1/", Webhook.Format.STANDARD, List.of(events), "", "");
    commit(
        List.of(
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, Bytes.EMPTY, settings.attributes())));
  }

  public Outbox outbox(String name) {
    return new Outbox(store.local(), Webhook.find(store.local(), "shop", name));
  }

  public List<Delivery> deliveries(String name) {
    List<Delivery> oldestFirst = new ArrayList<>(outbox(name).newestFirst().toList());
    Collections.reverse(oldestFirst);
    return oldestFirst;
  }

  /** Starts a new term for a task, which fences the previous leader's. */
  public <T extends LeaderTask> T lead(T task) {
    task.begin(
        new LeaderTerm(
            commit(List.of(new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty())))));
    return task;
  }
}
