package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.HttpTransport;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Sends the requests of an agent's feeds. They join no shared poll, which leaves out details and
 * has only one client name.
 *
 * @param prefersLocal whether no read needs a quorum
 * @param onFailure runs after each request that has failed
 */
record FeedRequests(Muster.ClientContext context, boolean prefersLocal, Runnable onFailure) {
  /** Returns a path in the client's namespace. */
  String path(String rest) {
    return ApiPaths.namespace(context.namespace()) + rest;
  }

  /** Returns whether a version's revisions mean anything in the cluster that is now in use. */
  boolean isFromThisCluster(ResourceSnapshot version) {
    return version.cluster().equals(context.calls().cluster().identity());
  }

  /** Returns a successful response, or throws. */
  ApiResponse read(Call call, boolean isLocal) {
    return Futures.join(send(isLocal || prefersLocal ? call : call.linearizable()));
  }

  /** Sends a long poll for a change of the resource's ETag. */
  CompletableFuture<Boolean> poll(Call call) {
    return poll(call, response -> response.status() != 304);
  }

  /** Sends a long poll. It fails if it ends without news on a node that is cut off. */
  CompletableFuture<Boolean> poll(Call call, Predicate<ApiResponse> isNews) {
    CompletableFuture<ApiResponse> sent = send(call.waiting(context.pollWaitSeconds()));
    return HttpTransport.cancelling(
        sent,
        sent.thenApply(response -> {
          boolean hasNews = isNews.test(response);
          MusterException cutOff = MusterException.ifCutOff(response);
          if (!hasNews && cutOff != null) {
            throw cutOff;
          }
          return hasNews;
        }));
  }

  /** Reads the remaining pages of a list. */
  ResourceSnapshot readPages(String path, ApiResponse first) {
    var reader =
        new PagedListReader(
            context.calls(), path, FeedRequests::anonymous, () -> Long.MAX_VALUE, list -> {});
    return Futures.join(reader.read(first));
  }

  /** Creates a read that neither subscribes the client nor confirms anything. */
  static Call anonymous(String path) {
    return Call.get(path).withHeader(Call.CLIENT, "");
  }

  /** Returns the error for a version that lacks what the program needs. */
  static MusterException lacksItems(String detail) {
    return new MusterException(
        MusterException.UNKNOWN_ITEM, 404, detail, Outcome.NOT_DONE, -1, 0, null);
  }

  private CompletableFuture<ApiResponse> send(Call call) {
    CompletableFuture<ApiResponse> round = context.calls().tryEachServer(call);
    return HttpTransport.cancelling(
        round,
        round.handle((response, failure) -> {
          if (response != null && response.isSuccess()) {
            return response;
          }
          if (!round.isCancelled()) {
            onFailure.run();
          }
          throw response == null
              ? Futures.toMusterException(failure)
              : MusterException.from(response, Outcome.NOT_DONE);
        }));
  }
}
