package dev.muster.protocol.rest.config.effective;

import dev.muster.access.Verb;
import dev.muster.config.Namespaces;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.SharedPaths;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.EffectiveException;
import dev.muster.config.effective.Layer;
import dev.muster.config.effective.Layers;
import dev.muster.config.effective.Viewer;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.config.ConfigItemResource;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.protocol.rest.config.Contents;
import dev.muster.protocol.rest.config.delivery.Listenings;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.subscriber.Subscription;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves effective configurations: applies canaries, waits for changes and records deliveries. */
@Singleton
class EffectivePolls {
  private final EffectiveConfigs configs;
  private final LongPolls polls;
  private final ResponseCache encoded;
  private final Contents contents;
  private final Authenticator admission;
  private final Listenings listenings;
  private final DeliveryRecorder deliveries;
  private final SharedPaths sharedPaths = new SharedPaths();

  EffectivePolls(
      EffectiveConfigs configs,
      LongPolls polls,
      ResponseCache encoded,
      Contents contents,
      Authenticator admission,
      Listenings listenings,
      DeliveryRecorder deliveries) {
    this.configs = configs;
    this.polls = polls;
    this.encoded = encoded;
    this.contents = contents;
    this.admission = admission;
    this.listenings = listenings;
    this.deliveries = deliveries;
  }

  Uni<HttpResult> get(RoutingContext context, EffectiveQuestion question) {
    Poll poll = new Poll(context, question);
    Look.At items = new Look.At(Scope.SUBTREE, Namespaces.configs(poll.namespace));
    return polls
        .answer(context, question.query(), items, poll)
        .onTermination()
        .invoke((response, failure, cancelled) -> poll.end(response));
  }

  /** A caller that gets the canary of at most one item. */
  private record OneCanary(Viewer caller, @Nullable String canary) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return caller.mayReveal(item);
    }

    @Override
    public void checkRead(String item) {
      caller.checkRead(item);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return rollout.item().equals(canary);
    }
  }

  /** One request. Its evaluations run one after another, on the event loop or on a worker. */
  private final class Poll implements Look, Viewer {
    private final RoutingContext context;
    private final EffectiveQuestion question;
    private final String namespace;
    private final Audience.@Nullable Recipient canaryAsker;
    private final @Nullable String clientName;

    /** The rollouts that the latest evaluation used, by item. */
    private final Map<String, Rollout> canaries = new HashMap<>();

    private @Nullable Subscription listener;

    Poll(RoutingContext context, EffectiveQuestion question) {
      this.context = context;
      this.question = question;
      this.namespace = question.client().namespace();
      Audience.Recipient asker = question.asker();
      this.canaryAsker = question.rollouts() ? asker : null;
      this.clientName =
          asker != null && context.request().method() == HttpMethod.GET ? asker.client() : null;
    }

    @Override
    public boolean mayReveal(String item) {
      return contents.mayReveal(context, new Named(namespace, item));
    }

    @Override
    public void checkRead(String item) {
      admission.demand(context, Verb.READ, AccessRules.item(namespace, item));
    }

    @Override
    public boolean receives(Rollout rollout) {
      boolean receives = canaryAsker != null && rollout.judge(canaryAsker).isIn();
      if (receives) {
        canaries.put(rollout.item(), rollout);
      }
      return receives;
    }

    @Override
    public List<At> beside() {
      At settings = new At(Scope.NODE, Namespaces.path(namespace));
      return canaryAsker == null
          ? List.of(settings)
          : List.of(settings, new At(Scope.SUBTREE, Rollouts.of(namespace)));
    }

    @Override
    public @Nullable Seen atOnce(State state) {
      begin(state);
      try {
        Layers layers = configs.layersAtOnce(state, question.client(), this);
        return layers == null || !layers.withheld().isEmpty() ? null : seen(state, layers);
      } catch (EffectiveException | ServiceException e) {
        return null; // a worker finds out whether a canary is to blame
      }
    }

    @Override
    public Seen at(State state) {
      begin(state);
      try {
        Layers layers = question.requireComplete(configs.layers(state, question.client(), this));
        if (!layers.withheld().isEmpty()) {
          reportCanaries(state, ErrorCode.NOT_ALLOWED);
        }
        return seen(state, layers);
      } catch (EffectiveException e) {
        throw failure(state, EffectiveProblems.of(e, state));
      } catch (ServiceException forbidden) {
        throw failure(state, forbidden);
      }
    }

    private void begin(State state) {
      ConfigProblems.demand(state, namespace);
      canaries.clear();
    }

    private Seen seen(State state, Layers found) {
      // The tag must also move when a canary is withdrawn, which changes no item.
      Layers layers =
          readable(found)
              .dependingOn(canaryAsker == null ? 0 : Rollouts.lastChanged(state, namespace));
      if (clientName != null && EntityTag.known(context).contains(layers.revision())) {
        listen(layers);
      }
      Node items = Objects.requireNonNull(state.tree().find(Namespaces.configs(namespace)));
      String view = layers.revisions() + "\n" + layers.ignored();
      String key = question.key() + '\n' + layers.revision() + view;
      boolean isLong =
          (EffectiveConfigs.isLong(layers) || !canaries.isEmpty()) && !encoded.knows(key, items);
      return new Seen(
          layers.revision(),
          isLong,
          () -> respond(state, layers, key, items),
          () -> view.getBytes(StandardCharsets.UTF_8));
    }

    private Layers readable(Layers layers) {
      return layers.listingIgnored(
          item ->
              admission.has(
                  context, new AccessRules.Need(Verb.READ, AccessRules.item(namespace, item))));
    }

    private HttpResult respond(State state, Layers layers, String key, Node items) {
      Supplier<byte[]> encode =
          () ->
              question.encode(EffectiveConfigs.merge(layers, question.resolve()), state.revision());
      byte[] body;
      try {
        // Decrypted secrets are never cached.
        body =
            layers.layers().stream().anyMatch(Layer::isSecret)
                ? encode.get()
                : encoded.bytes(key, items, encode);
      } catch (EffectiveException e) {
        throw failure(state, EffectiveProblems.of(e, state));
      }
      if (clientName != null) {
        layers
            .revisions()
            .forEach((item, revision) -> deliveries.sent(namespace, item, clientName, 0, revision));
      }
      HttpResult response = question.response(body);
      return canaries.isEmpty()
          ? response
          : response.withHeader(ConfigItemResource.ROLLOUT, "true");
    }

    private ServiceException failure(State state, ServiceException problem) {
      reportCanaries(state, problem.code());
      return problem;
    }

    /**
     * Reports the canaries that break the configuration, because the client never gets to apply
     * them: those that fail alone, or else all of them.
     */
    private void reportCanaries(State state, ErrorCode code) {
      if (clientName == null || canaries.isEmpty() || failsWith(state, null)) {
        return;
      }
      List<Rollout> broken =
          canaries.values().stream().filter(canary -> failsWith(state, canary.item())).toList();
      // The error's detail may quote items that readers of the report have no access to.
      String reason = "The effective configuration fails with " + code.text() + ".";
      for (Rollout canary : broken.isEmpty() ? canaries.values() : broken) {
        var unused =
            deliveries.said(namespace, canary.item(), clientName, canary.revision(), reason);
      }
    }

    private boolean failsWith(State state, @Nullable String canary) {
      try {
        Layers layers = configs.layers(state, question.client(), new OneCanary(this, canary));
        EffectiveConfigs.merge(layers, question.resolve());
        return !layers.withheld().isEmpty();
      } catch (EffectiveException | ServiceException e) {
        return true;
      }
    }

    /** Registers the client as a listener of the layers that it has confirmed. */
    private synchronized void listen(Layers layers) {
      if (listener == null && !layers.layers().isEmpty()) {
        SortedMap<Path, Long> known = new TreeMap<>();
        layers
            .revisions()
            .forEach((item, revision) -> known.put(Configs.path(namespace, item), revision));
        listener = listenings.poll(context, Watchlist.of(known).shared(sharedPaths));
      }
    }

    synchronized void end(@Nullable HttpResult response) {
      if (listener != null) {
        if (response != null) {
          listener.told(response.revision());
        }
        listener.leave();
      }
      listener = Subscription.NONE; // an evaluation that is still running must not register
    }
  }
}
