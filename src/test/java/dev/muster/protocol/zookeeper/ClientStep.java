package dev.muster.protocol.zookeeper;

import java.util.List;
import java.util.stream.Collectors;

/** One action of a numbered client. A client without a session opens one first. */
sealed interface ClientStep {
  int client();

  /** Sends all requests before reading the first response. */
  record Requests(int client, List<RawRequest> requests) implements ClientStep {
    @Override
    public String toString() {
      return requests.stream()
          .map(RawRequest::text)
          .collect(Collectors.joining(" | ", "client " + client + ": ", ""));
    }
  }

  /** Drops the connection but keeps the session. The client's next requests resume it. */
  record Disconnect(int client) implements ClientStep {
    @Override
    public String toString() {
      return "client " + client + " loses its connection";
    }
  }
}
