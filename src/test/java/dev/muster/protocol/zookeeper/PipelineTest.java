package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PipelineTest {
  /**
   * A thousand reads of 1 MiB each can queue behind one write, so their responses must not all be
   * built at once.
   */
  @Test
  void noMoreIsAnsweredThanThereIsRoomFor() {
    List<String> answered = new ArrayList<>();
    Pipeline pipeline = new Pipeline(() -> {}, new ServerStats());
    pipeline.write(turn -> turn.ready(() -> answered.add("write")));
    pipeline.read(() -> answered.add("read"));
    pipeline.read(() -> answered.add("another"));

    pipeline.proceed(() -> answered.size() < 2);
    assertEquals(List.of("write", "read"), answered);
    assertTrue(pipeline.isReady());
    pipeline.proceed(() -> true);
    assertEquals(List.of("write", "read", "another"), answered);
    assertTrue(pipeline.isIdle());
  }
}
