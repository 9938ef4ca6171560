package dev.muster.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.concurrent.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A session that holds one lock and renews itself in the background. */
public final class LockLease implements AutoCloseable {
  private final ApiClient api;
  private final ConnectionOptions connection;
  private final String lock;
  private final Duration ttl;
  private final JsonNode session;
  private final String cluster;
  private final Scheduler heartbeats = new Scheduler("muster-lock");
  private volatile long token;
  private volatile long confirmedNanos;
  private volatile boolean revoked;

  public LockLease(ConnectionOptions connection, String lock, Duration ttl) throws IOException {
    if (lock.contains(",")) {
      throw new CliException("Name a single lock, without commas.");
    }
    this.api = connection.open();
    this.connection = connection;
    this.lock = lock;
    this.ttl = ttl;
    confirmedNanos = System.nanoTime();
    session =
        api.json(
            new ApiRequest("POST", "sessions")
                .json(
                    Map.of(
                        "ttlSeconds",
                        ttl.toSeconds(),
                        "owner",
                        "muster lock, process " + ProcessHandle.current().pid())));
    cluster = api.cluster();
    heartbeats.repeatAtFixedRate(ttl.dividedBy(8), this::renew);
  }

  /** Waits in the lock's queue, and returns false on timeout. */
  public boolean acquire(long waitSeconds) throws InterruptedException {
    Instant deadline = Instant.now().plusSeconds(waitSeconds);
    long remaining = waitSeconds;
    do {
      try {
        JsonNode claim = api.json(claim("PUT").param("stay", true).waiting(remaining));
        if (claim.path("held").asBoolean()) {
          token = claim.path("token").asLong();
          renew();
          requireConfirmed();
          return true;
        }
      } catch (CliException failure) {
        if (!failure.isTransient()
            || !isValid()
            || Instant.now().plusSeconds(2).isAfter(deadline)) {
          throw failure;
        }
        Thread.sleep(200);
      }
      remaining = Duration.between(Instant.now(), deadline).toSeconds();
    } while (remaining > 0);
    return false;
  }

  private void requireConfirmed() {
    if (!isValid()) {
      throw new CliException(
          "Cannot confirm lock '"
              + lock
              + "'. The token needs the lock and read permissions, and the cluster needs a quorum.");
    }
  }

  /** Returns the identity of the cluster in which the token is valid. */
  String cluster() {
    return cluster;
  }

  long token() {
    return token;
  }

  /** Returns false from a third of the TTL before the cluster could reassign the lock. */
  boolean isValid() {
    return !revoked && System.nanoTime() - confirmedNanos < ttl.toNanos() * 2 / 3;
  }

  private void renew() {
    long sentNanos = System.nanoTime();
    Duration timeout = ttl.dividedBy(4);
    try {
      api.json(session("PUT").timeout(timeout));
      if (token != 0) {
        // Fails after a forced release, and on a node that is cut off from the majority.
        api.json(claim("GET").linearizable().timeout(timeout));
      }
      confirmedNanos = sentNanos;
    } catch (CliException failure) {
      if (!failure.isTransient()) {
        revoked = true;
      }
    }
  }

  /** Releases before closing the session, which would otherwise start the lock delay. */
  @Override
  public void close() {
    heartbeats.shutdownNow();
    for (ApiRequest request : List.of(claim("DELETE"), session("DELETE"))) {
      try {
        api.json(request.timeout(ttl.dividedBy(4)));
      } catch (CliException ignored) {
        // The claim is gone already, or will expire with the session.
      }
    }
  }

  private ApiRequest claim(String method) {
    return withSession(connection.request(method, "locks", lock, "claims"));
  }

  private ApiRequest session(String method) {
    return withSession(new ApiRequest(method, "sessions"));
  }

  private ApiRequest withSession(ApiRequest request) {
    return request
        .appendPath(session.path("id").asText())
        .header("Muster-Session-Secret", session.path("secret").asText());
  }
}
