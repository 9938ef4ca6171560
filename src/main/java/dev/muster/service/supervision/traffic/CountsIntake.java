package dev.muster.service.supervision.traffic;

import dev.muster.access.permission.Verb;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.config.denial.ProcessOwnership;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.traffic.Arrival;
import dev.muster.supervision.traffic.Arrival.Sender;
import dev.muster.supervision.traffic.IgnoredCountsException;
import dev.muster.supervision.traffic.RequestReport;
import dev.muster.supervision.traffic.TrafficRelay;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Authorizes and records the request counts that come with a heartbeat or a poll. */
@Singleton
public class CountsIntake {
  /** Bounds the work for a client that reads the configurations of many applications. */
  private static final int RECORDS_MAX = 8;

  private final ReplicatedStore store;
  private final TrafficRelay relay;
  private final ProcessOwnership ownership;

  CountsIntake(ReplicatedStore store, TrafficRelay relay, ProcessOwnership ownership) {
    this.store = store;
    this.relay = relay;
    this.ownership = ownership;
  }

  /**
   * Records a report for the applications that a client runs. A client without a process record
   * loses nothing by being skipped: once it has one, its next report covers the time until then.
   *
   * @param renewed the instance whose heartbeat carries the report, or null for a poll
   * @return whether a trial needs frequent counts from the process
   * @throws IgnoredCountsException if the caller may not send them, or if they cannot be used
   */
  public boolean accept(
      Call call, String client, RequestReport report, @Nullable InstanceKey renewed) {
    State state = store.local();
    String namespace = report.namespace();
    List<Node> nodes = ProcessNodes.of(state, namespace, client);
    boolean namesApplication = false;
    boolean isAccepted = false;
    boolean isWatched = false;
    for (int i = 0; i < Math.min(nodes.size(), RECORDS_MAX); i++) {
      ProcessRecord record = ProcessRecord.of(nodes.get(i));
      Identity process = record.identity();
      String application = process.application();
      namesApplication |= !application.isEmpty();
      // A process that reads only single items belongs to the service that it registers.
      if (application.isEmpty()
          && nodes.size() == 1
          && renewed != null
          && renewed.namespace().equals(namespace)) {
        application = renewed.service();
      }
      Sender sender =
          application.isEmpty() ? null : authorize(call, namespace, application, process);
      if (sender != null) {
        var part = TrialPart.of(state, namespace, application, record);
        relay.record(
            new Arrival(application, client, sender, part.role(), store.clock().millis(), report));
        isAccepted = true;
        isWatched |= part.isWatched();
      }
    }
    // A stranger gets the same response whether or not the client exists.
    if (!isAccepted
        && (namesApplication
            || !mayRead(call, namespace)
            || !ownership.speaksFor(call, namespace, client))) {
      throw new IgnoredCountsException(
          "Counts need the permission to register the client's application or, if the client only"
              + " reads configuration, the credential with which it reads.");
    }
    return isWatched;
  }

  /** Returns null unless the caller may speak for the process. */
  private @Nullable Sender authorize(
      Call call, String namespace, String application, Identity process) {
    var caller = call.caller().identity();
    if (call.isAllowedWithin(Verb.REGISTER, Addresses.service(namespace, application))) {
      return new Sender(caller.name(), true);
    }
    boolean isOwn =
        process.isReader()
            && process.application().equals(application)
            && ownership.speaksFor(call, namespace, process.client());
    return isOwn && mayRead(call, namespace) ? new Sender(caller.name(), false) : null;
  }

  private static boolean mayRead(Call call, String namespace) {
    return call.isAllowedWithin(Verb.READ, Addresses.configs(namespace));
  }
}
