package dev.muster.cli.wait;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.error.SuggestedCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a change until it is published or stops, and prints its progress.
 *
 * <p>The exit code is 0 only if the publication was observed. Once a first read has succeeded, an
 * unreachable server or an election is retried.
 */
public final class ChangeWait {
  /** Clients' reports need not end a long poll, so progress is read at least this often. */
  private static final long POLL_SECONDS = 5;

  private static final Set<String> UNDER_WAY = Set.of("open", "scheduled", "running");

  private final ConnectionOptions connection;
  private final Terminal terminal;
  private final ApiClient api;
  private final long startNanos = System.nanoTime();
  private final long timeoutSeconds;

  /** Null unless all output goes to a terminal. */
  private final @Nullable ProgressScreen screen;

  private boolean hasConnected;
  private FollowUpOptions followUp = new FollowUpOptions();
  private String lastNote = "";

  public ChangeWait(
      ConnectionOptions connection, Terminal terminal, @Nullable Integer timeoutSeconds)
      throws IOException {
    this.connection = connection;
    this.terminal = terminal;
    this.api = connection.open();
    this.screen =
        terminal.isOnScreen() && terminal.isAttended()
            ? new ProgressScreen(connection.namespace(), terminal, InstantSource.system())
            : null;
    this.timeoutSeconds = timeoutSeconds == null ? Long.MAX_VALUE : timeoutSeconds;
  }

  /** Sets what the wait goes on to once the change is published. */
  public ChangeWait with(FollowUpOptions options) {
    followUp = options;
    return this;
  }

  AdoptionWait adoption() {
    return new AdoptionWait(connection, terminal, this);
  }

  BakeWait bake() {
    return new BakeWait(connection, terminal, this, screen);
  }

  /** Reads the {@code ChangeProgress} of a request. */
  public static ApiRequest progressRequest(ConnectionOptions connection, long number) {
    return connection.request("GET", "change-requests", Long.toString(number), "progress");
  }

  /** Waits for a change request's review and canary, and returns the exit code. */
  public int forRequest(long number) {
    return notingInterruption(() -> followRequest(number));
  }

  private int followRequest(long number) {
    Supplier<ApiRequest> request = () -> progressRequest(connection, number);
    while (true) {
      var response = read(request);
      JsonNode progress = ApiClient.json(response);
      if (!continues(progress)) {
        return finish(progress);
      }
      awaitChange(request, response);
    }
  }

  /**
   * Waits for an item's rollout, or for the request that it is part of, and returns the exit code.
   */
  int forRollout(String item) {
    return notingInterruption(() -> followRollout(item));
  }

  /** A user who presses Ctrl-C may believe that this stops the change. */
  private int notingInterruption(IntSupplier wait) {
    var hook =
        new Thread(() ->
            note(
                "Stopped waiting. The change continues. To stop a rollout, use "
                    + SuggestedCommand.in(connection.namespace(), "rollout abort ITEM")
                    + "."));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return wait.getAsInt();
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        // The hook is already running.
      }
    }
  }

  private int followRollout(String item) {
    Supplier<ApiRequest> request = () -> connection.itemRequest("GET", "rollouts", item);
    var response = read(request);
    JsonNode first = ApiClient.json(response);
    if (first.path("rollout").hasNonNull("request")) {
      return followRequest(first.at("/rollout/request").asLong());
    }
    ObjectNode progress = progressOf(first);
    while (continues(progress)) {
      awaitChange(request, response);
      try {
        response = read(request);
      } catch (CliException failure) {
        if (!failure.hasCode("unknown-rollout")) {
          throw failure;
        }
        return finish(outcomeOf(item, first));
      }
      progress = progressOf(ApiClient.json(response));
      if (!progress.at("/rollout/revision").equals(first.at("/rollout/revision"))) {
        progress.put("state", "replaced");
      }
    }
    return finish(progress);
  }

  /** Gives a {@code RolloutDetail} the {@code state} field of a request's progress. */
  private static ObjectNode progressOf(JsonNode detail) {
    ObjectNode progress = detail.deepCopy();
    progress.remove(List.of("content", "contentBase64"));
    return progress.put("state", detail.at("/rollout/state").asText());
  }

  /**
   * Determines how an item's rollout ended, which the server does not record without a request. The
   * rollout was promoted if the item has since been released with the canary's content.
   */
  private JsonNode outcomeOf(String item, JsonNode detail) {
    JsonNode canaryRevision = detail.at("/rollout/revision");
    JsonNode reports =
        ApiClient.json(
            read(() -> connection.itemRequest("GET", "reports", item).param("limit", 1)));
    long current = reports.path("current").asLong();
    ObjectNode outcome = ApiClient.JSON.createObjectNode();
    outcome.putObject("rollout").put("name", item);
    if (current < canaryRevision.asLong() || !hasContentOf(item, detail)) {
      return outcome.put("state", "aborted");
    }
    boolean isTried =
        reports
            .path("revisions")
            .valueStream()
            .anyMatch(each -> each.path("revision").equals(canaryRevision));
    return outcome
        .put("state", "published")
        .put("publishedRevision", current)
        .put("untried", !isTried);
  }

  /** Compares the item with a rollout's content. A hidden secret is compared by its release. */
  private boolean hasContentOf(String item, JsonNode detail) {
    if (!detail.has("content") && !detail.has("contentBase64")) {
      JsonNode history =
          ApiClient.json(
              read(() -> connection.itemRequest("GET", "history", item).param("limit", 1)));
      return Stream.of("size", "author", "message")
          .allMatch(
              field -> history.at("/releases/0/" + field).equals(detail.at("/rollout/" + field)));
    }
    byte[] canary =
        detail.has("content")
            ? detail.path("content").asText().getBytes(StandardCharsets.UTF_8)
            : Base64.getDecoder().decode(detail.path("contentBase64").asText());
    try (InputStream published =
        read(() -> connection.itemRequest("GET", "configs", item)).body()) {
      return Arrays.equals(canary, published.readAllBytes());
    } catch (IOException e) {
      throw CliException.of(e);
    }
  }

  /** Returns whether to keep waiting, and prints the progress if so. */
  private boolean continues(JsonNode progress) {
    if (!UNDER_WAY.contains(progress.path("state").asText()) || remainingSeconds() <= 0) {
      return false;
    }
    if (screen == null) {
      note(ProgressText.of(connection.namespace(), progress));
    } else {
      screen.update(progress);
    }
    return true;
  }

  private int finish(JsonNode progress) {
    String state = progress.path("state").asText();
    if (UNDER_WAY.contains(state)) {
      noteTimeout();
    }
    terminal.result(
        progress,
        screen == null
            ? ProgressText.of(connection.namespace(), progress)
            : screen.verdict(progress));
    if (followUp.isAnySet() && progress.hasNonNull("publishedRevision")) {
      return followUp.forRevision(this, progress.path("publishedRevision").asLong());
    }
    return state.equals("published") && !progress.path("rolledBack").asBoolean()
        ? followUp.forNoChange(this)
        : ExitCodes.CHECK_FAILED;
  }

  /** Reads linearizably, so that a lagging node cannot report the state before a write. */
  public HttpResponse<InputStream> read(Supplier<ApiRequest> request) {
    while (true) {
      try {
        var response = api.send(request.get().linearizable());
        hasConnected = true;
        return response;
      } catch (CliException failure) {
        if (!hasConnected || remainingSeconds() <= 0) {
          throw failure;
        }
        pauseIfTransient(failure);
      }
    }
  }

  /** Blocks until the response is outdated, for a few seconds at most. */
  private void awaitChange(Supplier<ApiRequest> request, HttpResponse<?> response) {
    try {
      api.isModified(
          request.get().waiting(Math.min(POLL_SECONDS, remainingSeconds())),
          ApiClient.etag(response));
    } catch (IOException e) {
      pauseIfTransient(CliException.of(e));
    } catch (CliException failure) {
      if (!failure.hasCode("unknown-rollout")) {
        pauseIfTransient(failure);
      }
    }
  }

  /** Pauses before a retry, or throws a failure that a retry would repeat. */
  private void pauseIfTransient(CliException failure) {
    if (!failure.isTransient()) {
      throw failure;
    }
    note("Retrying: " + failure.getMessage());
    pause();
  }

  /** Waits a second before the next read. Returns false at once if no time is left. */
  public boolean pause() {
    if (remainingSeconds() <= 0) {
      return false;
    }
    try {
      Thread.sleep(1_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliException("Interrupted.");
    }
    return true;
  }

  private long remainingSeconds() {
    return timeoutSeconds - Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
  }

  void noteTimeout() {
    note("Stopped waiting after " + timeoutSeconds + " s. The change continues.");
  }

  public void note(String text) {
    if (!terminal.json && !text.equals(lastNote)) {
      terminal.note(text);
    }
    lastNote = text;
  }
}
