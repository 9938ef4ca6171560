package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.service.watch.LoopTasks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NextRequestDelayTest {
  private final Deque<Runnable> loop = new ArrayDeque<>();
  private long nowNanos;
  private final LoopTasks tasks = new LoopTasks(loop::add, loop::add, () -> nowNanos);
  private final EmbeddedChannel connection = new EmbeddedChannel();

  @BeforeEach
  void freezeTime() {
    connection.freezeTime();
  }

  /** Runs a batch that answers the connection's poll, and leaves the other tasks for later ones. */
  private void answerBefore(int others) {
    tasks.execute(() -> {
      NextRequestDelay.afterResponse(connection.pipeline());
      nowNanos += 1_000_000_000;
    });
    for (int i = 0; i < others; i++) {
      tasks.execute(() -> nowNanos += 1_000_000_000);
    }
    loop.remove().run();
  }

  private void receive(int bytes) {
    connection.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
  }

  private List<Integer> passedOn() {
    return connection.inboundMessages().stream().map(each -> ((ByteBuf) each).capacity()).toList();
  }

  @Test
  void theNextRequestWaitsForTheOtherDeliveries() {
    answerBefore(1);
    receive(1);
    receive(2);
    loop.remove().run();
    assertEquals(List.of(), passedOn());
    loop.remove().run();
    receive(3);
    assertEquals(List.of(1, 2, 3), passedOn());
  }

  @Test
  void nothingWaitsAfterTheLastDeliveryOrAnOrdinaryResponse() {
    answerBefore(0);
    NextRequestDelay.afterResponse(connection.pipeline());
    receive(1);
    assertEquals(List.of(1), passedOn());
    assertNull(connection.pipeline().first());
  }

  @Test
  void aRequestDoesNotWaitForALongDelivery() {
    answerBefore(1);
    receive(1);
    connection.advanceTimeBy(NextRequestDelay.HELD_MILLIS_MAX, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
    assertEquals(List.of(1), passedOn());
  }

  @Test
  void aLargeRequestIsNotBuffered() {
    answerBefore(1);
    receive(1);
    receive(NextRequestDelay.HELD_BYTES_MAX);
    assertEquals(List.of(1, NextRequestDelay.HELD_BYTES_MAX), passedOn());
  }

  @Test
  void aRequestBeforeTheEndOfTheConnectionIsNotLost() {
    answerBefore(1);
    receive(1);
    connection.close().syncUninterruptibly();
    loop.remove().run();
    loop.remove().run();
    assertEquals(List.of(1), passedOn());
  }
}
