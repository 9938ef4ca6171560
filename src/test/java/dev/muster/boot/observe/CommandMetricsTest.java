package dev.muster.boot.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.UnavailableException.Outcome;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommandMetricsTest {
  private static final Command TRANSACT = new Command.Transact(List.of(), List.of());
  private static final Command OPEN = new Command.OpenSession(1, 5_000, "me", Bytes.EMPTY);
  private static final Reply DONE = new Reply.Done(1, List.of());

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final CommandMetrics metrics = new CommandMetrics(registry);

  private Timer commands(String kind, String outcome) {
    return registry.get("muster.commands").tag("kind", kind).tag("outcome", outcome).timer();
  }

  @Test
  void commandsAreTimedByKindAndOutcome() {
    metrics.onReply(TRANSACT, DONE, TimeUnit.MILLISECONDS.toNanos(3));
    metrics.onReply(TRANSACT, DONE, TimeUnit.MILLISECONDS.toNanos(4));
    metrics.onReply(
        TRANSACT,
        new Reply.Rejected(RejectionReason.NO_NODE, 0, "no", -1, 0),
        TimeUnit.MILLISECONDS.toNanos(5));
    metrics.onReply(OPEN, DONE, TimeUnit.MILLISECONDS.toNanos(6));
    assertEquals(2, commands("Transact", "done").count());
    assertEquals(7, commands("Transact", "done").totalTime(TimeUnit.MILLISECONDS), 1e-6);
    assertEquals(5, commands("Transact", "no_node").totalTime(TimeUnit.MILLISECONDS), 1e-6);
    assertEquals(1, commands("OpenSession", "done").count());
    assertEquals(3, registry.get("muster.commands").timers().size());
  }

  @Test
  void countsUnavailableCommandsByOutcome() {
    metrics.onUnavailable(Outcome.UNKNOWN);
    metrics.onUnavailable(Outcome.UNKNOWN);
    metrics.onUnavailable(Outcome.NOT_DONE);
    assertEquals(2, unavailable("unknown"));
    assertEquals(1, unavailable("not_done"));
  }

  private double unavailable(String outcome) {
    return registry.get("muster.commands.unavailable").tag("outcome", outcome).counter().count();
  }

  @Test
  void measuresEntriesAndFsyncs() {
    metrics.onBatch(10, 1_000);
    metrics.onBatch(30, 5_000);
    metrics.onFsync(TimeUnit.MILLISECONDS.toNanos(2));
    assertEquals(2, registry.get("muster.entry.commands").summary().count());
    assertEquals(40, registry.get("muster.entry.commands").summary().totalAmount());
    assertEquals(6_000, registry.get("muster.entry.size").summary().totalAmount());
    assertEquals(2, registry.get("muster.fsync").timer().totalTime(TimeUnit.MILLISECONDS), 1e-6);
  }
}
