package dev.muster.protocol.rest.config;

import dev.muster.access.Verb;
import dev.muster.config.Outcome;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.PublishCheck;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRequest;
import dev.muster.core.Bytes;
import dev.muster.core.State;
import dev.muster.format.Format;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Warns a publisher about the effective configurations that fail after its write. */
@Singleton
public class PublishWarnings {
  private static final Content EMPTY = new Content(Format.YAML.contentType(), Bytes.EMPTY);

  private final EffectiveConfigs configs;
  private final Ledger ledger;
  private final Authenticator admission;

  PublishWarnings(EffectiveConfigs configs, Ledger ledger, Authenticator admission) {
    this.configs = configs;
    this.ledger = ledger;
    this.admission = admission;
  }

  /** Returns the response to a write or deletion of one item; throws if it was rejected. */
  public Uni<HttpResult> respond(RoutingContext context, Outcome outcome, Named name) {
    return respond(context, outcome, name, false);
  }

  /** The response to a patch also says whether the rest of the text was preserved. */
  Uni<HttpResult> respond(RoutingContext context, Outcome outcome, Named name, boolean isPatch) {
    if (outcome instanceof Outcome.Refused refused) {
      throw ConfigProblems.of(refused);
    }
    State state = ledger.local();
    PublishCheck check = check(context, state, name.namespace(), Set.of(name.item()));
    boolean isNeeded = check.isNeeded();
    return Workers.run(
        isNeeded,
        () -> {
          List<String> found = isNeeded ? describe(context, check) : List.of();
          List<String> warnings = found.isEmpty() ? null : found;
          return outcome instanceof Outcome.Written written
              ? ConfigItemResource.written(written, name, isPatch, warnings)
              : ConfigProblems.deleted(outcome, name.item(), warnings);
        });
  }

  /** Returns the warnings for a state in which the items have changed. Call it on a worker. */
  public List<String> find(
      RoutingContext context, State state, String namespace, Set<String> items) {
    PublishCheck check = check(context, state, namespace, items);
    return check.isNeeded() ? describe(context, check) : List.of();
  }

  /** Returns the warnings that publishing a request would cause. Its secrets count as empty. */
  public List<String> find(
      RoutingContext context, State state, String namespace, ChangeRequest request) {
    Map<String, Preview.Edit> edits = new LinkedHashMap<>();
    for (ChangeRequest.Item item : request.items()) {
      Content content = item.content();
      boolean isSecret =
          content != null && (content.isSealed() || item.becameSecret(state, namespace));
      edits.put(item.name(), new Preview.Edit(item.name(), isSecret ? EMPTY : content));
    }
    return find(
        context,
        Preview.of(state, namespace, List.copyOf(edits.values())).state(),
        namespace,
        edits.keySet());
  }

  private PublishCheck check(
      RoutingContext context, State state, String namespace, Set<String> items) {
    return configs.check(
        state, namespace, items, item -> may(context, Verb.REVEAL, namespace, item));
  }

  private List<String> describe(RoutingContext context, PublishCheck check) {
    return check.failures().stream().map(failure -> describe(context, failure)).distinct().toList();
  }

  private String describe(RoutingContext context, PublishCheck.Failure failure) {
    var client = failure.client();
    if (!failure.items().stream()
        .allMatch(item -> may(context, Verb.READ, client.namespace(), item))) {
      return "An effective configuration that uses this change fails. Details need read permission on all its layers.";
    }
    String profile = client.profiles().isEmpty() ? "" : " with profile " + client.profiles().get(0);
    return "The effective configuration of '%s'%s fails: %s"
        .formatted(client.app(), profile, failure.detail());
  }

  private boolean may(RoutingContext context, Verb verb, String namespace, String item) {
    return admission.has(context, new AccessRules.Need(verb, AccessRules.item(namespace, item)));
  }
}
// LEGACY
