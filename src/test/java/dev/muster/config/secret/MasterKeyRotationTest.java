package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class MasterKeyRotationTest {
  /** The new key has the old one's id if the data comes from another cluster's backup. */
  @ParameterizedTest
  @ValueSource(strings = {"new:", "old:"})
  void oldMasterKeyCanBeRemovedAfterRotation(String newId) {
    String newKey = TestMasterKeys.text("new").replace("new:", newId);
    try (LocalStore store = new LocalStore()) {
      AtomicReference<String> file = new AtomicReference<>(TestMasterKeys.text("old"));
      KeyRing masterKeys = new KeyRing(file::get, null);
      Secrets secrets = new Secrets(masterKeys);
      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      Bytes ciphertext =
          secrets.encrypt(store.local(), "n", "item", Bytes.utf8("hunter2"), guards, changes);
      submit(store, new Command.Transact(guards, changes));
      long termRevision =
          submit(
              store,
              new Command.Transact(
                  List.of(),
                  List.of(
                      new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                      new Change.Put(LeaderTerm.PATH, Bytes.utf8("n1"), TreePMap.empty()))));
      JobRunner rotation =
          new JobRunner(
              store, Runnable::run, leadership -> new MasterKeyRotation(leadership, masterKeys));
      rotation.begin(new LeaderTerm(termRevision));

      file.set(newKey + "," + TestMasterKeys.text("old"));
      assertEquals("hunter2", secrets.decrypt(store.local(), "n", "item", ciphertext).utf8());
      rotation.tick(0);
      assertEquals(
          List.of("wraps 1 of generation 1", "holds 0 of generation 0"),
          new MasterKeyCheck(masterKeys, Runnable::run)
              .findUses(store.local()).stream()
                  .map(key ->
                      "%s %d of generation %d"
                          .formatted(
                              key.wraps() ? "wraps" : "holds", key.dataKeys(), key.generation()))
                  .toList());
      file.set(newKey);
      assertEquals("hunter2", secrets.decrypt(store.local(), "n", "item", ciphertext).utf8());
      assertEquals(
          "hunter2",
          new Secrets(masterKeys).decrypt(store.local(), "n", "item", ciphertext).utf8());
    }
  }

  private static long submit(LocalStore store, Command command) {
    Reply reply = store.submit(command).join();
    return assertInstanceOf(Reply.Done.class, reply, reply::toString).revision();
  }
}
