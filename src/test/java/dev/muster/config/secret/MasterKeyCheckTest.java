package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MasterKeyUse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        assertTrue(check.findUses(store.local()).stream().anyMatch(MasterKeyUse::isMissing));
      }
    }
  }

  @Test
  void reportsABrokenKeyCommandBeforeADataKeyNeedsIt(@TempDir Path folder) throws IOException {
    var ring = KeyRing.of("a:command", KeyCommand.of(TestMasterKeys.command(folder)));
    var check = new MasterKeyCheck(ring, Runnable::run);
    assertEquals(List.of(), check.findUnusableKeys(State.EMPTY).join());
    TestMasterKeys.program(folder, "exit 1");
    assertEquals(List.of("a"), check.findUnusableKeys(State.EMPTY).join());
  }
}
