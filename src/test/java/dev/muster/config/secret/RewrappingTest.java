package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class RewrappingTest {
  @Test
  void theOldMasterKeyIsNotNeededAnyMore() {
    try (LocalStore store = new LocalStore()) {
      AtomicReference<String> file = new AtomicReference<>(Keys.text("old"));
      MasterKeys masters = new KeyRing(file::get, null);
      Secrets secrets = new Secrets(masters);
      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      Bytes sealed =
          secrets.seal(store.local(), "n", "item", Bytes.utf8("hunter2"), guards, changes);
      submit(store, new Command.Transact(guards, changes));
      long claimed =
          submit(
              store,
              new Command.Transact(
                  List.of(),
                  List.of(
                      new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                      new Change.Put(LeaderTerm.PATH, Bytes.utf8("n1"), TreePMap.empty()))));
      Rewrapping duty = new Rewrapping(store, masters, Runnable::run);
      duty.begin(new LeaderTerm(claimed));

      file.set(Keys.text("new", "old"));
      assertEquals("hunter2", secrets.open(store.local(), "n", "item", sealed).utf8());
      duty.tick(0);
      file.set(Keys.text("new"));
      assertEquals("hunter2", secrets.open(store.local(), "n", "item", sealed).utf8());
      assertEquals("hunter2", new Secrets(masters).open(store.local(), "n", "item", sealed).utf8());
    }
  }

  private static long submit(LocalStore store, Command command) {
    Reply reply = store.submit(command).join();
    return assertInstanceOf(Reply.Done.class, reply, reply::toString).revision();
  }
}
