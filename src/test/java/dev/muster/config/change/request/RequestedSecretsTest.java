package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that change requests keep the content of secrets encrypted. */
class RequestedSecretsTest extends ChangeRequestFixture {

  @Test
  void encryptsRequestedSecretAndKeepsItSecret() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    ChangeRequests writer = new ChangeRequests(store, secrets);
    Proposal proposal =
        new Proposal(
            "x", content("hunter2"), new MetadataChange(null, null, null, true), null, null);
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.create("n", List.of(proposal), "ann", ANN).join());
    Content requested = find(1).items().get(0).content();
    assertNotNull(requested);
    assertTrue(requested.isEncrypted());
    WriteResult result = writer.publish("n", 1, actor("ann"), null).join();
    assertInstanceOf(WriteResult.RequestUpdated.class, result, result::toString);
    Node item = Configs.find(store.local(), "n", "x");
    assertNotNull(item);
    assertTrue(Content.of(item).isEncrypted());
    assertEquals("hunter2", secrets.decrypt(store.local(), "n", "x", item.data()).utf8());
    // A request that does not mention the secret flag keeps the item secret.
    writer.create("n", List.of(proposal("x", "hunter3")), "ann", ANN).join();
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.publish("n", 2, actor("ann"), null).join());
    Node next = Configs.find(store.local(), "n", "x");
    assertNotNull(next);
    assertEquals("hunter3", secrets.decrypt(store.local(), "n", "x", next.data()).utf8());
  }

  @Test
  void aRepeatedRequestForASecretIsStoredOnce() {
    var writer = new ChangeRequests(store, new Secrets(TestMasterKeys.of("a")));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    List<Long> numbers =
        List.of("hunter2", "hunter2", "hunter3").stream()
            .map(text -> List.of(new Proposal("x", content(text), secret, null, null)))
            .map(proposals -> writer.create("n", proposals, "ann", ANN).join())
            .map(result -> assertInstanceOf(WriteResult.RequestUpdated.class, result).number())
            .toList();
    assertEquals(List.of(1L, 1L, 2L), numbers);
  }

  @Test
  void theFirstSecretsOfANamespaceShareOneNewDataKey() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    List<Proposal> both =
        List.of(
            new Proposal("x", content("x"), secret, null, null),
            new Proposal("y", content("y"), secret, null, null));
    new ChangeRequests(store, secrets).create("n", both, "ann", ANN).join();
    assertEquals(
        List.of("x", "y"),
        find(1).items().stream()
            .map(item ->
                secrets.decrypt(store.local(), "n", item.name(), item.content().data()).utf8())
            .toList());
  }

  @Test
  void rebasingEncryptsContentWhoseItemBecameSecret() {
    Secrets secrets = new Secrets(TestMasterKeys.of("a"));
    ChangeRequests writer = new ChangeRequests(store, secrets);
    put(configs, "canary", "old").join();
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);
    long number =
        createRequest(
            proposal("x", "clear"),
            proposal("deleted", "clear"),
            new Proposal("canary", content("clear"), MetadataChange.NONE, null, plan));
    MetadataChange secret = new MetadataChange(null, null, null, true);
    for (String item : List.of("x", "deleted", "canary")) {
      new DirectChanges(store, secrets)
          .put("n", item, content("hunter2"), secret, ANN, NONE)
          .join();
    }
    configs.delete("n", "deleted", ANN, NONE).join();
    find(number)
        .items()
        .forEach(item -> assertTrue(item.isOutdated(store.local(), "n"), item.name()));
    assertRejected(ErrorCode.BASE_MOVED, publish(number));

    assertRejected(ErrorCode.HARMFUL_CHANGE, writer.rebase("n", number, actor("ann")).join());
    writer.withInitiator(allowing(Harm.OVERWRITE)).rebase("n", number, actor("ann")).join();
    find(number).items().forEach(item -> assertTrue(item.content().isEncrypted(), item.name()));
    assertInstanceOf(
        WriteResult.RequestUpdated.class, writer.publish("n", number, actor("ann"), null).join());
    new RolloutWriter(store, secrets)
        .promote("n", "canary", ANN, NONE, (state, rollout) -> true)
        .join();
    for (String item : List.of("x", "deleted", "canary")) {
      Bytes stored = Configs.find(store.local(), "n", item).data();
      assertEquals("clear", secrets.decrypt(store.local(), "n", item, stored).utf8());
    }
  }
}
