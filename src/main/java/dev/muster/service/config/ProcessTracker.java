package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.ProcessRecorder;
import dev.muster.config.application.process.Reading;
import dev.muster.config.controller.CanarySeats;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.Path;
import dev.muster.subscription.Protocols;
import dev.muster.subscription.WatchTargets;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the processes that authorized requests come from, and what they read. */
@Singleton
public class ProcessTracker {
  /** The name of {@code muster compare}, which reads like any application without running it. */
  private static final String COMPARISON = "muster-compare";

  private final ProcessRecorder recorder;
  private final CanarySeats seats;

  ProcessTracker(ProcessRecorder recorder, CanarySeats seats) {
    this.recorder = recorder;
    this.seats = seats;
  }

  /** Makes a caller that is starting a canary, if a rollout waits for one. Never fails. */
  CompletableFuture<?> starting(Call call, ClientSpec client) {
    Identity identity = identify(call, client.namespace(), client.app());
    return identity == null
        ? CompletableFuture.completedFuture(null)
        : seats.offer(
            identity,
            client,
            item -> call.isAllowed(Verb.READ, Addresses.item(client.namespace(), item)));
  }

  /** Records that the caller was sent an item. */
  void itemRead(Call call, String namespace, String item, long revision) {
    Identity identity = identify(call, namespace, call.application());
    if (identity != null) {
      recorder.record(namespace, identity, Reading.ofItem(item, revision), true);
    }
  }

  /**
   * Records that the caller has the layers of an effective configuration.
   *
   * @param wasSent false if the caller has confirmed them
   */
  void effectiveRead(
      Call call, ClientSpec client, SortedMap<String, Long> layers, boolean wasSent) {
    Identity identity = identify(call, client.namespace(), client.app());
    if (identity != null) {
      recorder.record(client.namespace(), identity, Reading.ofEffective(client, layers), wasSent);
    }
  }

  /** Notes that a process of an application still runs, although its request has failed. */
  void heardFrom(Call call, ClientSpec client) {
    Identity identity = identify(call, client.namespace(), client.app());
    if (identity != null) {
      recorder.markHeard(identity);
    }
  }

  /**
   * Notes that the caller has some items. They are recorded only if it has no record, as after an
   * upgrade or a start from its cache.
   */
  void holds(Call call, WatchTargets targets) {
    if (targets.isPrefix() || targets.size() == 0) {
      return;
    }
    String namespace = Path.trusted(targets.path(0)).segment(1);
    Identity identity = identify(call, namespace, call.application());
    if (identity == null) {
      return;
    }
    recorder.markHeard(identity);
    if (recorder.isKnown(namespace, identity.client())) {
      return;
    }
    // One more than fit, so that the record shows that it is partial.
    for (int i = 0; i < Math.min(targets.size(), ProcessLimits.READINGS_MAX + 1); i++) {
      if (targets.revision(i) > 0) {
        Path path = Path.trusted(targets.path(i));
        Reading reading = Reading.ofItem(Configs.name(path), targets.revision(i));
        recorder.record(path.segment(1), identity, reading, false);
      }
    }
  }

  /** Records that the caller has reported on an item, which it may have read in any way. */
  public void reported(Call call, ItemKey key, long revision) {
    Identity identity = identify(call, key.namespace(), null);
    if (identity != null) {
      recorder.recordReport(key.namespace(), identity, key.name(), revision);
    }
  }

  /** Returns null if the caller is not a process. */
  private @Nullable Identity identify(Call call, String namespace, @Nullable String application) {
    String client = call.caller().clientId();
    boolean isOwn = call.protocol().equals(Protocols.REST);
    if (client == null || client.equals(COMPARISON) || (!isOwn && call.application() == null)) {
      return null;
    }
    Kind foreign = call.protocol().equals(Protocols.SPRING) ? Kind.READS_ONCE : Kind.FOREIGN;
    String named = Objects.requireNonNullElse(application, "");
    boolean mayRegister =
        call.isAllowedWithin(
            Verb.REGISTER,
            named.isEmpty() ? Addresses.services(namespace) : Addresses.service(namespace, named));
    return new Identity(
        client,
        ProcessLimits.isApplicationName(named) ? named : "",
        call.caller().address(),
        call.protocol(),
        isOwn ? Kind.OWN : foreign,
        call.caller().labels(),
        recorder.recordsRights() ? mayRegister : null);
  }
}
