package dev.muster.protocol.rest.config.review;

import dev.muster.access.Address;
import dev.muster.access.Identity;
import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.review.ChangeRequests.Wish;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.ConfigProblems;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Arrays;
import java.util.List;

/** Identifies the caller and checks their permissions on each item of a change request. */
@Singleton
class ChangeRequestAccess {
  /** The prefix of a name that is declared by the caller instead of authenticated. */
  static final String UNVERIFIED = "said:";

  private final Authenticator admission;

  ChangeRequestAccess(Authenticator admission) {
    this.admission = admission;
  }

  /** Returns the authenticated name, or the {@code author} parameter if authentication is off. */
  static String callerName(RoutingContext context, Query query) {
    Identity who = Authenticator.of(context);
    return who == Identity.ANYONE ? UNVERIFIED + query.text(ConfigProblems.AUTHOR, "") : who.name();
  }

  /** Returns an actor that needs one of the verbs on each item, and the given version if any. */
  Actor actor(RoutingContext context, Query query, String namespace, Verb... anyOf) {
    long version = query.number(ChangeRequestResource.VERSION, 0, 1, Long.MAX_VALUE);
    return new Actor(
        callerName(context, query),
        request -> {
          for (ChangeRequest.Item item : request.items()) {
            Address on = address(namespace, item.name());
            if (Arrays.stream(anyOf).noneMatch(verb -> has(context, verb, on))) {
              admission.demand(context, anyOf[0], on);
            }
          }
          if (version != 0 && version != request.version()) {
            throw ConfigProblems.of(request.versionConflict(version));
          }
        });
  }

  /** Returns the changes of a body. Throws if the caller lacks permission for one of them. */
  List<Wish> authorizedChanges(RoutingContext context, String namespace, ChangeRequestBody body) {
    List<Wish> changes = body.wishes(item -> has(context, Verb.REVEAL, address(namespace, item)));
    for (Wish change : changes) {
      Address on = address(namespace, change.item());
      admission.demand(context, Verb.PUBLISH, on);
      if (change.property() != null) {
        admission.demand(context, Verb.READ, on); // errors can quote the current content
      }
    }
    return changes;
  }

  private boolean has(RoutingContext context, Verb verb, Address on) {
    return admission.has(context, new AccessRules.Need(verb, on));
  }

  private static Address address(String namespace, String item) {
    return TreeAddresses.of(Configs.path(namespace, item).segments());
  }
}
