package dev.muster.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketBudgetTest {
  @Test
  void readsTheSoftLimitOfOpenFiles(@TempDir Path directory) throws IOException {
    Path limits = directory.resolve("limits");
    assertEquals(Integer.MAX_VALUE, SocketBudget.limitOf(limits));
    Files.writeString(
        limits,
        """
        Max processes             96000                96000                processes
        Max open files            20000                524288               files
        """);
    assertEquals(20_000, SocketBudget.limitOf(limits));
  }

  @Test
  void keepsDescriptorsForTheNodeItself() {
    assertEquals(768, acceptedMax(1_024));
    assertEquals(64_512, acceptedMax(65_536));
    assertTrue(new SocketBudget(Integer.MAX_VALUE).tryAcquire());
  }

  @Test
  void lendsProbesAtMostHalfOfTheDescriptorsForClients() {
    SocketBudget budget = new SocketBudget(1_024);
    assertEquals(360, Stream.generate(budget::tryBorrow).takeWhile(lent -> lent).count());
    budget.giveBack();
    assertEquals(361, Stream.generate(budget::tryAcquire).takeWhile(fits -> fits).count());
  }

  private static long acceptedMax(int limit) {
    return Stream.generate(new SocketBudget(limit)::countAccepted).takeWhile(fits -> fits).count();
  }
}
