package dev.muster.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.memory.ClientMemory.Use;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {
  private static final long BUDGET = 64 << 20;
  private static final long STEP = 1 << 10;

  private final ClientMemory memory = new ClientMemory(BUDGET);

  private long fill(Use use) {
    while (memory.tryReserve(use, STEP)) {
      assertTrue(memory.usedBytes(use) <= BUDGET);
    }
    return memory.usedBytes(use);
  }

  @Test
  void oneUseCanTakeMostOfTheBudgetButStarvesNoOther() {
    assertTrue(fill(Use.ZOOKEEPER_WATCHES) > BUDGET / 2);
    for (Use use : Use.values()) {
      assertTrue(fill(use) >= BUDGET / 64 || !use.isBudgeted(), use::name);
    }
    assertTrue(Arrays.stream(Use.values()).mapToLong(memory::usedBytes).sum() <= BUDGET);
    assertEquals(2, memory.rejections(Use.ZOOKEEPER_WATCHES));
  }

  @Test
  void theReserveHasAFixedSize() {
    assertEquals(BUDGET / 16, fill(Use.HTTP_RESERVE));
  }

  @Test
  void oneClientLeavesMemoryForOthersOfItsKind() {
    MemoryAccount greedy = memory.account(Use.ZOOKEEPER_WATCHES);
    while (greedy.tryAdd(STEP)) {
      assertTrue(memory.usedBytes(Use.ZOOKEEPER_WATCHES) <= BUDGET);
    }
    assertTrue(memory.account(Use.ZOOKEEPER_WATCHES).tryAdd(1 << 20));
  }

  @Test
  void existingClientReusesReleasedMemoryWhenFull() {
    MemoryAccount existing = memory.account(Use.HTTP_CONNECTIONS, 10 * STEP);
    assertTrue(existing.tryAdd(30 * STEP));
    existing.release(30 * STEP);
    assertEquals(10 * STEP, memory.usedBytes(Use.HTTP_CONNECTIONS));
    List.of(Use.HTTP_CONNECTIONS, Use.NACOS_WATCHES).forEach(this::fill);

    assertFalse(memory.account(Use.HTTP_CONNECTIONS).tryAdd(STEP));
    assertTrue(existing.tryAdd(10 * STEP));
    assertFalse(existing.tryAdd(STEP));
  }

  @Test
  void aClosedAccountHoldsNothing() {
    MemoryAccount account = memory.account(Use.REQUESTS, STEP);
    assertTrue(account.tryAdd(STEP));
    account.close();
    account.release(STEP);
    account.close();
    assertFalse(account.tryAdd(1));
    assertEquals(0, memory.usedBytes(Use.REQUESTS));
  }

  @Test
  void sharedDataCountsOnceUntilItsLastHolderLeaves() {
    Object list = new Object();
    assertTrue(memory.tryShare(list, BUDGET / 2));
    assertTrue(memory.tryShare(list, BUDGET / 2));
    memory.unshare(list);
    assertFalse(memory.tryShare(new Object(), BUDGET / 2));
    memory.unshare(list);
    assertEquals(0, memory.usedBytes(Use.POLL_DATA));
  }
}
