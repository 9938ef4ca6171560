package dev.muster.service.config.effective;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.Tracking;
import dev.muster.service.watch.Trigger;
import dev.muster.service.watch.View;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The real polls of simulated clients, on nodes that share a store but have their own caches. */
final class WatchFixture implements AutoCloseable {
  static final String NS = "shop";
  static final Precondition NONE = new Precondition.None();

  final LocalStore store = new LocalStore(() -> 1_000_000, Runnable::run);
  final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  final DirectChanges items = new DirectChanges(store, secrets).withRevealPermission();
  final RolloutWriter rollouts = new RolloutWriter(store, secrets);
  private long nanos;
  int searches;
  int evaluations;

  private final Policy policy = new Policy(store, new Authorizer(), null, null);
  private final EffectiveConfigs counted =
      new EffectiveConfigs(secrets) {
        @Override
        public Layers layers(State state, ClientSpec client, Viewer viewer) {
          searches++;
          return super.layers(state, client, viewer);
        }

        @Override
        public Layers tryLayersInline(State state, ClientSpec client, Viewer viewer) {
          searches++;
          return super.tryLayersInline(state, client, viewer);
        }
      };

  WatchFixture() {
    new Namespaces(store).put(NS, "", NONE).join();
  }

  /** Returns the memory of a node that has just started. */
  EffectiveQuery.Shared startNode() {
    return startNode(new ItemWatches(store));
  }

  EffectiveQuery.Shared startNode(ItemWatches watches) {
    var merges = new MergeBudget(1 << 30, Duration.ZERO);
    return new EffectiveQuery.Shared(counted, new Views(() -> nanos), watches, merges, null);
  }

  /** Lets the time pass for which the nodes keep the bodies with secrets. */
  void expireSecrets() {
    nanos += Views.SECRET_KEPT_FOR.toNanos();
  }

  static Content yaml(String text) {
    return new Content("application/yaml", Bytes.utf8(text));
  }

  static RolloutPlan plan(int percent, String... clients) {
    return RolloutPlan.of(
        new Audience(percent, Selector.all(), new TreeSet<>(List.of(clients)), List.of()),
        new RolloutSteps(List.of()),
        0);
  }

  WriteResult put(String item, String text, boolean isSecret) {
    var labels = new TreeMap<>(Map.of("for.zone", "a"));
    return items
        .put(
            NS,
            item,
            yaml(text),
            new MetadataChange(null, null, labels, isSecret),
            Publication.ANONYMOUS,
            NONE)
        .join();
  }

  WriteResult startCanary(String item, String text, RolloutPlan plan) {
    return rollouts.put(NS, item, yaml(text), plan, 0, Publication.ANONYMOUS, NONE).join();
  }

  WriteResult abort(String item) {
    return rollouts.abort(NS, item, Publication.ANONYMOUS, NONE).join();
  }

  @Override
  public void close() {
    store.close();
  }

  /** A configuration, or the code of an error with the ETag 0. */
  record Served(String text, long etag) {
    byte[] encode() {
      return (etag + " " + text).getBytes(UTF_8);
    }

    static Served decode(byte[] body) {
      String[] parts = new String(body, UTF_8).split(" ", 2);
      return new Served(parts[1], Long.parseLong(parts[0]));
    }

    static Served of(EffectiveConfig config) {
      return new Served(
          config.values() + " " + config.layers().fingerprint(), config.layers().revision());
    }
  }

  final class Client {
    final String name;
    final ClientSpec spec;
    EffectiveQuery.Shared node;
    Call call;
    Served held;
    ErrorCode error;
    int deliveries;

    /** The newest version of the open poll, which the client learns only if that poll times out. */
    long pendingEtag;

    /** The view that the open poll has confirmed. */
    View view;

    private EffectiveQuery<Served> poll;
    private CompletableFuture<?> trigger = new CompletableFuture<>();

    Client(String name, String application, boolean isSpring, EffectiveQuery.Shared node) {
      ClientSpec own =
          ClientSpec.of(NS, application, List.of("prod"))
              .withLabels(new TreeMap<>(Map.of("zone", "a")));
      this.name = name;
      this.spec = isSpring ? own.throughConfigServer() : own;
      this.node = node;
      grant(Verb.READ, Verb.REVEAL);
      poll();
    }

    void grant(Verb... verbs) {
      var role = new Role(name, "", List.of(Grant.of(List.of(verbs), Addresses.configs(NS))));
      new Roles(new OptimisticWriter(store, new WriteQueues()), Administrators.EVERY_CALLER)
          .put(role, NONE, new AuditedOperation("role.put", name, "", "", "", Map.of()))
          .join();
    }

    /** Replaces the open poll. */
    void poll() {
      call = newCall();
      var encoding = new Encoding("", merged -> Served.of(merged).encode());
      var read =
          new EffectiveRead(
              new AppQuery(spec, false, false),
              false,
              true,
              new Tracking("", false),
              () -> encoding);
      List<Long> known = held == null ? List.of() : List.of(held.etag);
      poll =
          new EffectiveQuery<>(
              node, call, read, known, sent -> Served.decode(sent.configuration()));
      evaluate();
    }

    /** Does what the server does for a poll that was woken, and the client after an error. */
    void catchUp() {
      if (error != null) {
        poll();
      } else if (trigger.isDone()) {
        evaluate();
      }
    }

    private Call newCall() {
      return new Call(
          policy,
          new Caller(
              new Identity(Identity.Kind.TOKEN, name, List.of(name)), "", "", name, Map.of()));
    }

    private void evaluate() {
      evaluations++;
      trigger.cancel(false);
      error = null;
      State state = store.local();
      try {
        var found =
            Objects.requireNonNullElseGet(poll.observeInline(state), () -> poll.observe(state));
        pendingEtag = found.version();
        if (found.isUnchanged()) {
          view = poll.held;
          var next = new Trigger();
          poll.furtherInputs().watch(store, next, state.revision());
          trigger = next;
        } else {
          held = found.value().get();
          assertEquals(found.version(), held.etag, "the body has its ETag");
          deliveries++;
          poll();
        }
      } catch (MusterException e) {
        error = e.code();
      }
    }

    String outcome() {
      return error == null ? held.text : error.text();
    }

    /** Searches without any cache, and derives the ETag as release 0.7.0 does. */
    Served evaluateFully() {
      Call own = newCall();
      Viewer viewer =
          new Viewer() {
            @Override
            public boolean mayReveal(String item) {
              return own.isAllowed(Verb.REVEAL, Addresses.item(NS, item));
            }

            @Override
            public void checkRead(String item) {
              own.require(Verb.READ, Addresses.item(NS, item));
            }

            @Override
            public boolean receives(Rollout rollout) {
              return rollout.evaluate(own.caller().recipient()).isTargeted();
            }
          };
      try {
        Layers layers =
            new AppQuery(spec, false, false)
                .requireNoWithheldSecrets(
                    new EffectiveConfigs(secrets).layers(store.local(), spec, viewer))
                .filterIgnored(item -> own.isAllowed(Verb.READ, Addresses.item(NS, item)));
        return Served.of(
            EffectiveConfig.of(layers.dependingOn(Rollouts.lastChanged(store.local(), NS)), false));
      } catch (MusterException e) {
        return new Served(e.code().text(), 0);
      }
    }
  }
}
