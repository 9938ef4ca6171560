package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.stream.Stream;

/** Lets an operator ask for a configuration in the way that the application itself does. */
final class ApplicationRules {
  private ApplicationRules() {}

  /**
   * Returns the query with the application's own loader, items and search paths. Its {@code
   * {cipher}} values stay encrypted. Call it on a worker.
   */
  static AppQuery apply(Call call, State state, AppQuery query) {
    String namespace = query.client().namespace();
    ClientSpec client = ApplicationIndex.of(state, namespace).withOwnRules(query.client());
    for (String item :
        Stream.concat(client.items().stream(), client.envFiles().stream()).toList()) {
      // The error must not name an item that the caller does not know.
      if (!call.isAllowed(Verb.READ, Addresses.item(namespace, item.replace("?", "")))) {
        call.require(Verb.READ, Addresses.configs(namespace));
      }
    }
    return new AppQuery(client, query.resolve(), query.partial(), query.allCanaries());
  }
}
