package dev.muster.config.check;

import dev.muster.config.WriteResult;
import dev.muster.config.application.process.RunningProcesses;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;

/** A namespace in a local store, with the writers of each way in. */
final class CheckFixture implements AutoCloseable {
  static final Precondition NONE = new Precondition.None();

  final LocalStore store = new LocalStore();
  final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  final DirectChanges items = new DirectChanges(store, secrets);
  final RolloutWriter rollouts = new RolloutWriter(store, secrets);
  final ChangeRequests requests = new ChangeRequests(store, secrets);

  CheckFixture() {
    new Namespaces(store).put("n", "", NONE).join();
  }

  static Content content(String item, String text) {
    return Content.of(Content.TYPE_DEFAULT, item, Bytes.utf8(text));
  }

  WriteResult put(String item, String text) {
    return items
        .put("n", item, content(item, text), MetadataChange.NONE, Publication.ANONYMOUS, NONE)
        .join();
  }

  WriteResult putSecret(String item, String text) {
    var secret = new MetadataChange(null, null, null, true);
    return items.put("n", item, content(item, text), secret, Publication.ANONYMOUS, NONE).join();
  }

  WriteResult delete(String item) {
    return items.delete("n", item, Publication.ANONYMOUS, NONE).join();
  }

  WriteResult startCanary(String item, String text, Publication publication) {
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("10:1h,100"), Selector.all(), 0);
    return rollouts.put("n", item, content(item, text), plan, 0, publication, NONE).join();
  }

  void run(ClientSpec... requested) {
    RunningProcesses.start(store, List.of(requested));
  }

  static boolean isRefused(WriteResult result) {
    return result instanceof WriteResult.Rejected rejected
        && rejected.code() == ErrorCode.HARMFUL_CHANGE;
  }

  @Override
  public void close() {
    store.close();
  }
}
