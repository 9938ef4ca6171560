package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class MasterKeyRotationTest {
  @Test
  void oldMasterKeyCanBeRemovedAfterRotation() {
    try (LocalStore store = new LocalStore()) {
      AtomicReference<String> file = new AtomicReference<>(TestMasterKeys.text("old"));
      MasterKeys masterKeys = new KeyRing(file::get, null);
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
      MasterKeyRotation rotation = new MasterKeyRotation(store, masterKeys, Runnable::run);
      rotation.begin(new LeaderTerm(termRevision));

      file.set(TestMasterKeys.text("new", "old"));
      assertEquals("hunter2", secrets.decrypt(store.local(), "n", "item", ciphertext).utf8());
      rotation.tick(0);
      file.set(TestMasterKeys.text("new"));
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
