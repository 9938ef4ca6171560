package dev.muster.protocol.zookeeper;

import java.util.List;
import java.util.stream.Collectors;

/** What one client does next. Clients are numbered; one that has no session yet begins one. */
sealed interface Step {
  int client();

  /** All requests leave before the first answer is read. */
  record Requests(int client, List<RawRequest> requests) implements Step {
    @Override
    public String toString() {
      return requests.stream()
          .map(RawRequest::text)
          .collect(Collectors.joining(" | ", "client " + client + ": ", ""));
    }
  }

  /** The connection breaks, the session lives on. The client's next requests take it up again. */
  record HangUp(int client) implements Step {
    @Override
    public String toString() {
      return "client " + client + " loses its connection";
    }
  }
}
