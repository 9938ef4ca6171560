package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class MasterKeyCheckTest {
  @Test
  void reportsAKeyThatSecretsNeedIfItIsAbsentOrWrong() {
    try (LocalStore store = new LocalStore()) {
      var file = new AtomicReference<>("");
      var check = new MasterKeyCheck(new KeyRing(file::get, null), Runnable::run);
      assertEquals(List.of(), check.findUnusableKeys(store.local()).join());

      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      new Secrets(TestMasterKeys.of("a"))
          .encrypt(store.local(), "n", "item", Bytes.EMPTY, guards, changes);
      store.submit(new Command.Transact(guards, changes)).join();
      file.set(TestMasterKeys.text("b", "a"));
      assertEquals(List.of(), check.findUnusableKeys(store.local()).join());
      for (String keys :
          List.of("", TestMasterKeys.text("b"), TestMasterKeys.text("b").replace("b:", "a:"))) {
        file.set(keys);
        assertEquals(List.of("a"), check.findUnusableKeys(store.local()).join());
      }
    }
  }
}
