package dev.muster.protocol.rest.config;

import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.core.State;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.Recorder;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * What items hold, for whoever asks. All else that reads an item has of a secret what is kept of
 * it; this is the one way from there to an answer, and who goes it is asked for the verb.
 */
@Singleton
public class Contents {
  private final Secrets secrets;
  private final Authenticator admission;

  Contents(Secrets secrets, Authenticator admission) {
    this.secrets = secrets;
    this.admission = admission;
  }

  /**
   * What a content says. Of a secret it may take long: not for an event loop.
   *
   * @param kept as the state has it
   * @throws ServiceException if it is secret and the sender may not reveal it
   */
  public Content of(RoutingContext context, State state, Named name, Content kept) {
    if (!kept.isSealed()) {
      return kept;
    }
    demand(context, name);
    return kept.with(secrets.open(state, name.namespace(), name.item(), kept.data()), false);
  }

  /**
   * Sees to it that the sender may reveal an item: also before it is told that it has it.
   *
   * @throws ServiceException if not
   */
  void demand(RoutingContext context, Named name) {
    admission.demand(context, Verb.REVEAL, need(name).on());
    reveals(context);
  }

  /** Whether the sender may reveal an item. */
  public boolean mayReveal(RoutingContext context, Named name) {
    boolean may = admission.has(context, need(name));
    if (may) {
      reveals(context);
    }
    return may;
  }

  /**
   * No browser, and nothing on the way, has it for the next one who asks; and the audit trail knows
   * which people have seen it.
   */
  private static void reveals(RoutingContext context) {
    Recorder.reveals(context);
    context.response().putHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
  }

  private static AccessRules.Need need(Named name) {
    return new AccessRules.Need(
        Verb.REVEAL, TreeAddresses.of(Configs.path(name.namespace(), name.item()).segments()));
  }

  /** What changes an item for the sender, who may know what is in it or not. */
  Configs over(RoutingContext context, Named name, Configs configs) {
    return mayReveal(context, name) ? configs.revealing() : configs;
  }

  /** For listings, where secrets are passed over: that there is one. */
  public static @Nullable Boolean mark(boolean isSecret) {
    return isSecret ? true : null;
  }
}
// LEGACY
