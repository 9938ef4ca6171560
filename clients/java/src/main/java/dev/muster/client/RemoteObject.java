package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and updates a resource that needs no session: a counter, a queue or a barrier.
 *
 * @param path below {@code /api/v1/}
 * @param fences sent with every update
 */
record RemoteObject(Muster.ClientContext context, String path, List<Fence> fences) {
  static RemoteObject of(Muster.ClientContext context, String collection, String name) {
    return new RemoteObject(
        context, ApiPaths.named(context.namespace(), collection, name), List.of());
  }

  RemoteObject behind(Fence fence) {
    List<Fence> fenced = new ArrayList<>(fences);
    fenced.add(fence);
    return new RemoteObject(context, path, List.copyOf(fenced));
  }

  /** Performs a linearizable read. */
  JsonBody read() {
    return JsonBody.of(requireSuccess(send(Call.linearizableGet(path))));
  }

  /** Long-polls the value until the timeout. */
  JsonBody read(int waitSeconds) {
    return JsonBody.of(requireSuccess(send(Call.get(path).waiting(waitSeconds))));
  }

  /**
   * Sends an update. After an unknown outcome it is retried only if the call is repeatable.
   *
   * @param call the request without precondition and fence headers
   */
  JsonBody update(Call call, Precondition condition) {
    Precondition fenced = condition;
    for (Fence fence : fences) {
      fenced = fenced.behind(fence);
    }
    ApiResponse response = send(fenced.applyTo(call));
    Fence.markLostIfStale(fences, response);
    return JsonBody.of(requireSuccess(response));
  }

  /** Sends an update with a JSON body. */
  JsonBody update(String method, String json, Precondition condition) {
    return update(
        Call.write(method, path, Texts.utf8(json), condition.isRepeatable())
            .withHeader("Content-Type", "application/json"),
        condition);
  }

  private ApiResponse send(Call call) {
    return Futures.join(context.calls().callWithRetries(call, context.timeoutMillis(call)));
  }

  private static ApiResponse requireSuccess(ApiResponse response) {
    if (!response.isSuccess()) {
      throw MusterException.from(
          response, response.mayAlreadyBeApplied() ? Outcome.UNKNOWN : Outcome.NOT_DONE);
    }
    return response;
  }
}
