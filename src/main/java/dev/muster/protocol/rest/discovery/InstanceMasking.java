package dev.muster.protocol.rest.discovery;

import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.core.Bytes;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.check.CheckHeaders;
import dev.muster.discovery.check.StoredChecks;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.AccessRules;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.ext.web.RoutingContext;

/** Shows health-check header values only to callers that could register the instance. */
public final class InstanceMasking {
  private InstanceMasking() {}

  /** Returns a node's data as the caller may see it. Nodes other than instances are unchanged. */
  public static Bytes visibleData(
      Authenticator admission, RoutingContext context, Path path, Node node) {
    if (!InstanceKey.isInstance(path) || !StoredChecks.mayHave(node.data())) {
      return node.data();
    }
    // Both forms have the same ETag, so a cache could serve one caller's form to another.
    context.response().putHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
    var register = new AccessRules.Need(Verb.REGISTER, TreeAddresses.of(path.parent().segments()));
    return admission.has(context, register) ? node.data() : CheckHeaders.mask(node.data());
  }
}
// LEGACY
