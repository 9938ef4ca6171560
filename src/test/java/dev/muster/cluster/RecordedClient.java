package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.history.History;
import dev.muster.cluster.history.OperationResult;
import dev.muster.cluster.history.OperationResult.Conflict;
import dev.muster.cluster.history.OperationResult.Done;
import dev.muster.cluster.history.OperationResult.Failed;
import dev.muster.cluster.history.OperationResult.Found;
import dev.muster.cluster.history.OperationResult.Missing;
import dev.muster.cluster.history.OperationResult.Unknown;
import dev.muster.cluster.history.Request;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.List;
import java.util.Queue;

/**
 * A client for one namespace's config items that records every operation in a history. It uses one
 * node until a request fails, then moves to the next. Not thread-safe.
 */
final class RecordedClient {
  private final String name;
  private final List<URI> nodes;
  private final String items;
  private final MusterClient client;
  private final History history;
  private final Queue<String> anomalies;
  private int node;

  /**
   * Creates a client.
   *
   * @param firstNode the index of the node to start with
   * @param anomalies receives responses that no node should ever return
   */
  RecordedClient(
      String name,
      List<URI> nodes,
      int firstNode,
      String namespace,
      MusterClient client,
      History history,
      Queue<String> anomalies) {
    this.name = name;
    this.nodes = nodes;
    this.node = firstNode;
    this.items = "/api/v1/namespaces/" + namespace + "/configs/";
    this.client = client;
    this.history = history;
    this.anomalies = anomalies;
  }

  String name() {
    return name;
  }

  /** Reads a key linearizably. */
  OperationResult read(String key) {
    return record(
        key,
        new Request.Read(),
        () -> client.get(uri(), items + key + "?consistency=linearizable"));
  }

  OperationResult write(String key, String value) {
    return record(
        key,
        new Request.Write(value),
        () -> client.put(uri(), items + key, value, "Content-Type", TaggedValue.type(value)));
  }

  OperationResult create(String key, String value) {
    return record(
        key,
        new Request.Create(value),
        () ->
            client.put(
                uri(),
                items + key,
                value,
                "If-None-Match",
                "*",
                "Content-Type",
                TaggedValue.type(value)));
  }

  OperationResult compareAndSet(String key, long expectedRevision, String value) {
    String etag = "\"" + expectedRevision + "\"";
    return record(
        key,
        new Request.CompareAndSet(expectedRevision, value),
        () ->
            client.put(
                uri(),
                items + key,
                value,
                "If-Match",
                etag,
                "Content-Type",
                TaggedValue.type(value)));
  }

  OperationResult delete(String key) {
    return record(key, new Request.Delete(), () -> client.delete(uri(), items + key));
  }

  private interface HttpCall {
    Response send() throws IOException;
  }

  private OperationResult record(String key, Request request, HttpCall httpCall) {
    History.Call call = history.invoke(name, key, request);
    OperationResult outcome;
    try {
      outcome = outcome(request, httpCall.send());
    } catch (ConnectException | HttpConnectTimeoutException e) {
      outcome = new Failed();
    } catch (IOException e) {
      outcome = new Unknown();
    }
    call.returned(outcome);
    if (outcome instanceof Failed || outcome instanceof Unknown) {
      node++;
      Await.pause();
    }
    return outcome;
  }

  private OperationResult outcome(Request request, Response response) {
    String code = response.code();
    return switch (response.status()) {
      case 200, 201, 204 -> done(request, response);
      case 404 -> code.equals("unknown-item") ? new Missing() : reportUnexpected(request, response);
      case 409 -> code.equals("contention") ? new Failed() : reportUnexpected(request, response);
      case 412 -> new Conflict(response.json().path("actual").asLong(OperationResult.NO_REVISION));
      case 503 -> unavailable(request, response);
      default -> reportUnexpected(request, response);
    };
  }

  private static OperationResult done(Request request, Response response) {
    if (request instanceof Request.Read) {
      return new Found(response.modifiedRevision(), TaggedValue.value(response));
    }
    // A deleted item has no ETag. The response's revision is that of the deletion.
    boolean deleted = request instanceof Request.Delete;
    return new Done(deleted ? response.revision() : response.modifiedRevision());
  }

  private static OperationResult unavailable(Request request, Response response) {
    boolean notDone = response.json().path("outcome").asText().equals("not-done");
    return notDone || !request.isWrite() ? new Failed() : new Unknown();
  }

  private OperationResult reportUnexpected(Request request, Response response) {
    anomalies.add(name + " sent " + request + " and got " + response);
    return new Unknown();
  }

  private URI uri() {
    return nodes.get(node % nodes.size());
  }
}
