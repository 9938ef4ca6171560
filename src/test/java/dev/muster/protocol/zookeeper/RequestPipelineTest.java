package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestPipelineTest {
  /**
   * A thousand reads of 1 MiB each can queue behind one write, so their responses must not all be
   * built at once.
   */
  @Test
  void stopsRespondingWhenBufferIsFull() {
    List<String> responses = new ArrayList<>();
    RequestPipeline pipeline = new RequestPipeline(() -> {}, new ServerStats());
    pipeline.write(slot -> slot.complete(() -> responses.add("write")));
    pipeline.read(() -> responses.add("read"));
    pipeline.read(() -> responses.add("another"));

    pipeline.sendCompleted(() -> responses.size() < 2);
    assertEquals(List.of("write", "read"), responses);
    assertTrue(pipeline.isReady());
    pipeline.sendCompleted(() -> true);
    assertEquals(List.of("write", "read", "another"), responses);
    assertTrue(pipeline.isIdle());
  }
}
