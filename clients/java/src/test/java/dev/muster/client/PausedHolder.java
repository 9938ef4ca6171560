package dev.muster.client;

import java.net.URI;
import java.time.Duration;

/**
 * A process that acquires a lock and keeps writing an item with its fence: through the client, and
 * directly over HTTP as if unaware of the loss. It prints each result and continues after errors.
 */
final class PausedHolder {
  static final String ITEM = "app";

  private PausedHolder() {}

  /** Takes the server URL and the session TTL in seconds. */
  public static void main(String[] args) {
    URI server = URI.create(args[0]);
    Curl curl = new Curl(server);
    try (Muster muster = Muster.builder().server(server).namespace("shop").build()) {
      Session session = muster.openSession(Duration.ofSeconds(Long.parseLong(args[1])));
      session.onLost(cause -> print("lost " + cause.code()));
      Held held = session.lock("orders").acquire(Duration.ofMinutes(1)).orElseThrow();
      for (int i = 0; ; i++) {
        boolean wasHeld = held.isHeld();
        try {
          muster.put(ITEM, "holder " + i, "text/plain", Precondition.none().behind(held.fence()));
          print((wasHeld ? "held" : "not-held") + " put");
        } catch (MusterException e) {
          print((wasHeld ? "held" : "not-held") + " refused " + e.status() + " " + e.code());
        }
        int status =
            curl.send(
                    "PUT",
                    "namespaces/shop/configs/" + ITEM,
                    "holder " + i + ", blindly",
                    Fence.HEADER,
                    held.fence().value(),
                    "Content-Type",
                    "text/plain")
                .statusCode();
        print("blindly " + status);
      }
    }
  }

  private static void print(String line) {
    System.out.println(line);
    System.out.flush();
  }
}
