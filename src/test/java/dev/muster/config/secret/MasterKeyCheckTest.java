package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Guard;
import dev.muster.ledger.LocalLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class MasterKeyCheckTest {
  @Test
  void reportsAKeyThatSecretsNeedIfItIsAbsentOrWrong() {
    try (LocalLedger ledger = new LocalLedger()) {
      var file = new AtomicReference<>("");
      var check = new MasterKeyCheck(new KeyRing(file::get, null), Runnable::run);
      assertEquals(List.of(), check.missing(ledger.local()).join());

      List<Guard> guards = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      new Secrets(Keys.of("a")).seal(ledger.local(), "n", "item", Bytes.EMPTY, guards, changes);
      ledger.submit(new Command.Transact(guards, changes)).join();
      file.set(Keys.text("b", "a"));
      assertEquals(List.of(), check.missing(ledger.local()).join());
      for (String keys : List.of("", Keys.text("b"), Keys.text("b").replace("b:", "a:"))) {
        file.set(keys);
        assertEquals(List.of("a"), check.missing(ledger.local()).join());
      }
    }
  }
}
