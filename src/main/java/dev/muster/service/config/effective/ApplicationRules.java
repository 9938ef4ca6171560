package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.stream.Stream;

/** Lets an operator ask for a configuration in the way that the application itself does. */
@Singleton
public class ApplicationRules {
  private final BlockingQueries queries;

  ApplicationRules(BlockingQueries queries) {
    this.queries = queries;
  }

  /**
   * Returns the query with the application's own loader, items and search paths. Its {@code
   * {cipher}} values stay encrypted.
   */
  public Uni<AppQuery> apply(Call call, AppQuery query, ReadOptions options) {
    String namespace = query.client().namespace();
    return call.perform(Action.BROWSE, Addresses.configs(namespace))
        .run(() ->
            queries.readOnWorker(
                call,
                options,
                state -> ApplicationIndex.of(state, namespace).withOwnRules(query.client())))
        .map(found -> {
          ClientSpec client = found.get();
          for (String item :
              Stream.concat(client.items().stream(), client.envFiles().stream()).toList()) {
            // The error must not name an item that the caller does not know.
            if (!call.isAllowed(Verb.READ, Addresses.item(namespace, item.replace("?", "")))) {
              call.require(Verb.READ, Addresses.configs(namespace));
            }
          }
          return new AppQuery(client, query.resolve(), query.partial());
        });
  }
}
