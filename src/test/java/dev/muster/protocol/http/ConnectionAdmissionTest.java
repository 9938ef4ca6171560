package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.SocketBudget;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionAdmissionTest {
  /** Leaves 96 sockets for clients: 90 lasting ones and a reserve of 3. */
  private final SocketBudget sockets = new SocketBudget(128);

  private final ConnectionAdmission admission =
      new ConnectionAdmission(new ClientMemory(1L << 30), sockets);

  private List<EmbeddedChannel> connect(int count) {
    List<EmbeddedChannel> channels = Stream.generate(EmbeddedChannel::new).limit(count).toList();
    channels.forEach(admission::of);
    return channels;
  }

  @Test
  void connectionsBeyondTheFileLimitUseTheReserveUntilOneCloses() {
    List<EmbeddedChannel> lasting = connect(90);
    assertFalse(admission.of(lasting.get(89)).isReserve());
    EmbeddedChannel excess = connect(1).get(0);
    assertTrue(admission.of(excess).isReserve());
    assertFalse(admission.of(excess).account().tryAdd(1), "it must not start a long poll");

    var unused = excess.close();
    assertTrue(admission.of(connect(1).get(0)).isReserve());
    unused = lasting.get(0).close();
    assertFalse(admission.of(connect(1).get(0)).isReserve());
  }

  @Test
  void aFullReserveReplacesItsOldestSilentConnection() {
    connect(90);
    List<EmbeddedChannel> reserve = connect(3);
    admission.of(reserve.get(0)).requestArrived();
    EmbeddedChannel newest = connect(1).get(0);
    reserve.forEach(EmbeddedChannel::runPendingTasks);
    assertEquals(
        List.of(true, false, true), reserve.stream().map(EmbeddedChannel::isOpen).toList());
    assertTrue(newest.isOpen());
  }
}
