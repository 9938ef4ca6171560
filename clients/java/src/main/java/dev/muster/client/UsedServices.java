package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The services whose drains wait for this client, because it has read them. Thread-safe. */
final class UsedServices {
  private static final System.Logger LOG = new Log(UsedServices.class);

  /** Short, because it delays the process's exit only to shorten another's. */
  private static final long TIMEOUT_MILLIS = 1_000;

  private final Muster.ClientContext context;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  UsedServices(Muster.ClientContext context) {
    this.context = context;
  }

  /** Returns the resource for a service's instances, and remembers the service. */
  Resource instances(String service, Selection selection) {
    Resource resource =
        Resource.instances(context.namespace(), service, selection, context.calls());
    add(service);
    return resource;
  }

  void add(String service) {
    if (names.size() < Limits.FOLLOWED_MAX) {
      names.add(service);
    }
  }

  /** Tells the servers that no drain has to wait for this client. Call it after the last poll. */
  void unsubscribe() {
    long timeoutMillis = Math.min(TIMEOUT_MILLIS, context.closeWaitMillis());
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (String service : names) {
      String path =
          ApiPaths.named(context.namespace(), "services", service)
              + "/subscribers/"
              + ApiPaths.encode(context.clientName(), "");
      responses.add(
          context.calls().tryEachServer(Call.write("DELETE", path, null, true), timeoutMillis));
    }
    names.clear();
    try {
      CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
          .get(context.closeTimeoutMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.log(Level.DEBUG, "Could not unsubscribe; the subscriptions will expire", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
