package dev.muster.service.config;

import dev.muster.access.AccessNodes;
import dev.muster.access.permission.Verb;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.ProcessRecorder;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.config.secret.TextCipher;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Permission;
import dev.muster.service.Policy;
import dev.muster.service.config.denial.ProcessOwnership;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.Client;
import dev.muster.subscription.Protocols;
import dev.muster.subscription.SubscriptionRegistry;
import dev.muster.subscription.WatchTargets;
import dev.muster.supervision.controller.CanarySeats;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Records the processes that authorized requests come from, and what they read. */
@Singleton
@Startup
public class ProcessTracker {
  /** The name of {@code muster compare}, which reads like any application without running it. */
  private static final String COMPARISON = "muster-compare";

  private final ProcessRecorder recorder;
  private final CanarySeats seats;
  private final ReplicatedStore store;
  private final TextCipher cipher;
  private final ProcessOwnership ownership;
  private final SubscriptionRegistry registry;

  /**
   * What a client's earlier request has shown: it owns its name, and its record has its reading.
   * The client's object keeps this, so that its further requests need none of those checks.
   *
   * @param revision the last change to the access data or to the namespace's process records
   */
  private record Known(
      Caller caller, String namespace, long revision, Identity identity, Reading reading) {
    boolean covers(Call call, Reading layers) {
      return caller.labels().equals(call.caller().labels())
          && reading.key().equals(layers.key())
          && reading.revisions().keySet().equals(layers.revisions().keySet());
    }
  }

  ProcessTracker(
      ProcessRecorder recorder,
      CanarySeats seats,
      ReplicatedStore store,
      TextCipher cipher,
      ProcessOwnership ownership,
      SubscriptionRegistry registry,
      Policy policy) {
    this.registry = registry;
    this.recorder = recorder;
    this.seats = seats;
    this.store = store;
    this.cipher = cipher;
    this.ownership = ownership;
    policy.onRefusal(this::refused);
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
      recordLoad(call, namespace, identity, Reading.ofItem(item, revision));
    } else {
      markIfContested(call, namespace);
    }
  }

  /**
   * Records that the caller has the layers of an effective configuration.
   *
   * @param wasSent false if the caller has confirmed them
   */
  void effectiveRead(Call call, ClientSpec client, Reading layers, boolean wasSent) {
    String namespace = client.namespace();
    Known known = known(call, namespace);
    if (known != null && known.covers(call, layers)) {
      recorder.markHeard(namespace, known.identity);
      return;
    }
    long revision = revisionOfChecks(namespace);
    Identity identity = identify(call, namespace, client.app());
    if (identity == null) {
      if (wasSent) {
        markIfContested(call, namespace);
      }
    } else if (isSettled(namespace, identity, layers)) {
      Client own = registry.client(call.client());
      if (own != null) {
        own.attach(new Known(call.caller(), namespace, revision, identity, layers));
      }
    } else if (wasSent) {
      recordLoad(call, namespace, identity, layers);
    } else {
      record(namespace, identity, layers, false);
    }
  }

  /**
   * Returns whether the process has its name's only record, which needs no write now or merely
   * because time passes.
   */
  private boolean isSettled(String namespace, Identity identity, Reading reading) {
    List<Node> records = ProcessNodes.of(store.local(), namespace, identity.client());
    return identity.kind() == Kind.OWN
        && records.size() == 1
        && records.getFirst().attributes().isEmpty()
        && recorder.confirm(namespace, identity, reading, true);
  }

  /** Returns whether an earlier request has shown that the caller owns its name. */
  boolean isKnown(Call call, String namespace) {
    return known(call, namespace) != null;
  }

  private @Nullable Known known(Call call, String namespace) {
    Client client = registry.client(call.client());
    return client != null
            && client.attachment() instanceof Known known
            && call.protocol().equals(Protocols.REST)
            && known.namespace.equals(namespace)
            && known.caller.identity().equals(call.caller().identity())
            && known.revision == revisionOfChecks(namespace)
        ? known
        : null;
  }

  private long revisionOfChecks(String namespace) {
    State state = store.local();
    return Math.max(
        AccessNodes.revision(state),
        state.tree().subtreeRevision(NamespaceNodes.processes(namespace)));
  }

  /** A read that has not waited may be a script's, and then does not make its client a process. */
  private void recordLoad(Call call, String namespace, Identity identity, Reading reading) {
    if (call.isKnownProcess()
        || !call.waited().isZero()
        || recorder.isKnown(namespace, identity.client())) {
      record(namespace, identity, reading, true);
    } else {
      recorder.recordSingleRead(namespace, identity, reading);
    }
  }

  /** Notes a load that is not recorded because its client name belongs to another credential. */
  private void markIfContested(Call call, String namespace) {
    String client = call.caller().clientId();
    if (client != null && !ownership.speaksFor(call, namespace, client)) {
      ProcessMark.CONTENDER.add(store, namespace, client, call.caller().identity().name());
    }
  }

  /**
   * Notes that a process of an application still runs, although its request has failed.
   *
   * @param isDenied whether it may not read what is published. If it may register the application,
   *     it then gets a record, so that a process that cannot start is listed as denied
   */
  void heardFrom(Call call, ClientSpec client, boolean isDenied) {
    Identity identity = identify(call, client.namespace(), client.app());
    if (identity == null) {
      return;
    }
    recorder.markHeard(client.namespace(), identity);
    if (!identity.isRegistrar()) {
      return; // Another team could be using the process's name.
    }
    if (recorder.isKnown(client.namespace(), identity.client())) {
      recorder.recordCredential(
          client.namespace(), ownership.restrict(client.namespace(), identity, false));
    } else if (isDenied) {
      record(client.namespace(), identity, Reading.ofEffective(client, new TreeMap<>()), false);
    }
  }

  /**
   * Keeps a process that gets 401 or 403 from looking ended, and records a refused registration.
   * Anybody can send a client's name, so the request counts only if it has the recorded credential,
   * or if that credential is really invalid.
   */
  private void refused(Call call, Permission needed) {
    String client = call.caller().clientId();

    List<String> path = needed.resource().segments();
    String service = needed.verb() == Verb.REGISTER && path.size() > 3 ? path.get(3) : "";
    // Other products' registrations name no client, and their processes are named like this.
    String name = client != null ? client : service + "@" + call.caller().address();
    String addressed = Addresses.namespaceOf(needed.resource());
    // A batch poll is refused before its namespaces are known.
    for (String namespace : store.local().tree().children(NamespaceNodes.PROCESSES).keySet()) {
      if (addressed == null ? client != null : addressed.equals(namespace)) {
        refused(call, namespace, name, service);
      }
    }
  }

  private void refused(Call call, String namespace, String name, String service) {
    State state = store.local();
    for (Node node : ProcessRecord.nodesOf(state, namespace, name).toList()) {
      Identity known = ProcessRecord.of(node).identity();
      Credential credential = known.credential();
      if (credential == null) {
        continue;
      }
      if (ProcessCredentials.identity(state, credential, store.clock().millis()) == null) {
        recorder.markHeard(namespace, known);
      } else if (!credential.name().isEmpty()
          && credential.name().equals(call.caller().identity().name())) {
        recorder.markHeard(namespace, known);
        recorder.recordCredential(
            namespace,
            known.with(credential(call, ProcessLimits.isApplicationName(service) ? service : "")));
      }
    }
  }

  private Credential credential(Call call, String refusedService) {
    return ProcessCredentials.of(
        store.local(), call.caller().identity(), cipher.hasKey(), refusedService);
  }

  /**
   * Notes that the caller has some items. They are recorded only if it has no record, as after an
   * upgrade or a start from its cache.
   */
  void holds(Call call, WatchTargets targets) {
    if (!targets.isPrefix()) {
      targets.namespaces().forEach(namespace -> holds(call, namespace, targets));
    }
  }

  private void holds(Call call, String namespace, WatchTargets targets) {
    Identity identity = identify(call, namespace, call.application());
    if (identity == null) {
      return;
    }
    recorder.markHeard(namespace, identity);
    if (recorder.isKnown(namespace, identity.client())) {
      recorder.recordCredential(namespace, ownership.restrict(namespace, identity, false));
      return;
    }
    String folder = NamespaceNodes.configs(namespace) + "/";
    IntStream.range(0, targets.size())
        .filter(i -> targets.revision(i) > 0 && targets.path(i).startsWith(folder))
        .limit(ProcessLimits.READINGS_MAX + 1) // The record then shows that it is partial.
        .mapToObj(
            i -> Reading.ofItem(Configs.name(Path.trusted(targets.path(i))), targets.revision(i)))
        .forEach(reading -> record(namespace, identity, reading, false));
  }

  /** Records that the caller has reported on an item, which it may have read in any way. */
  public void reported(Call call, ItemKey key, long revision) {
    Known known = known(call, key.namespace());
    if (known != null && known.reading.revisions().containsKey(key.name())) {
      recorder.markHeard(key.namespace(), known.identity);
      return;
    }
    Identity identity = identify(call, key.namespace(), null);
    if (identity == null) {
      return;
    }
    if (recorder.covers(key.namespace(), identity.client(), key.name())) {
      recorder.markHeard(key.namespace(), identity);
    } else {
      recorder.recordReport(
          key.namespace(),
          ownership.restrict(key.namespace(), identity, false),
          key.name(),
          revision);
    }
  }

  private void record(String namespace, Identity identity, Reading reading, boolean isStart) {
    if (!recorder.confirm(namespace, identity, reading, isStart)) {
      recorder.record(
          namespace, ownership.restrict(namespace, identity, isStart), reading, isStart);
    }
  }

  /** Returns the caller's client name, or null if it has none or uses that of another's process. */
  @Nullable String client(Call call, String namespace) {
    String client = call.caller().clientId();
    return client != null
            && (isKnown(call, namespace) || ownership.speaksFor(call, namespace, client))
        ? client
        : null;
  }

  /** Returns null if the caller is not a process, or not the one that it names. */
  private @Nullable Identity identify(Call call, String namespace, @Nullable String application) {
    String client = client(call, namespace);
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
        mayRegister,
        credential(call, ""));
  }
}
