package dev.muster.boot.observe;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Exports the metrics of this node's commands, log entries and fsyncs. */
@Singleton
public class CommandMetrics implements StoreListener {

  private record Key(Class<? extends Command> kind, String outcome) {}

  private final MeterRegistry registry;
  private final Map<Key, Timer> commands = new ConcurrentHashMap<>();

  private final DistributionSummary entryCommands;
  private final DistributionSummary entryBytes;
  private final Timer fsync;

  CommandMetrics(MeterRegistry registry) {
    this.registry = registry;
    for (var outcome : UnavailableException.Outcome.values()) {
      unavailableCounter(outcome); // Alerts need the 0 before the first failure.
    }
    this.entryCommands =
        DistributionSummary.builder("muster.entry.commands")
            .description("Commands per log entry proposed by this node")
            .register(registry);
    this.entryBytes =
        DistributionSummary.builder("muster.entry.size")
            .description("Size of the log entries proposed by this node")
            .baseUnit("bytes")
            .register(registry);
    this.fsync =
        Timer.builder("muster.fsync")
            .description("Time to fsync this node's log")
            .publishPercentiles(0.5, 0.99)
            .register(registry);
  }

  @Override
  public void onReply(Command command, Reply reply, long nanos) {
    String outcome =
        reply instanceof Reply.Rejected rejected
            ? rejected.reason().name().toLowerCase(Locale.ROOT)
            : "done";
    Command kind =
        command instanceof Command.UseReserve reserved ? reserved.transaction() : command;
    commands
        .computeIfAbsent(new Key(kind.getClass(), outcome), this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Key key) {
    return Timer.builder("muster.commands")
        .description("Time from submitting a command on this node to applying it locally")
        .tag("kind", key.kind.getSimpleName())
        .tag("outcome", key.outcome)
        .publishPercentiles(0.5, 0.99)
        .register(registry);
  }

  @Override
  public void onUnavailable(UnavailableException.Outcome outcome) {
    unavailableCounter(outcome).increment();
  }

  private Counter unavailableCounter(UnavailableException.Outcome outcome) {
    return Counter.builder("muster.commands.unavailable")
        .description("Commands and reads on this node that failed to reach a quorum")
        .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
        .register(registry);
  }

  @Override
  public void onBatch(int count, int bytes) {
    entryCommands.record(count);
    entryBytes.record(bytes);
  }

  public Timer fsync() {
    return fsync;
  }

  @Override
  public void onFsync(long nanos) {
    fsync.record(nanos, TimeUnit.NANOSECONDS);
  }
}
