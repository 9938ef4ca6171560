package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Call;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Encodes and sends the requests of a {@link RestartConsent}. */
final class ConsentRequests implements RestartConsent.Server {
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final int CHECK_OUTPUT_CHARS_MAX = 256;

  private final Muster.ClientContext context;
  private final String app;
  private final Supplier<RestartFacts> restartFacts;
  private final LongSupplier unchangedMillis;
  private final SessionManager sessions;
  private final RestartHandler handler;

  /** Tells this process from an earlier one with the same name. */
  private final String run;

  /** Whether the response to the latest request said so. */
  private volatile boolean mayBeQuiet;

  private BooleanSupplier canRestart = () -> true;

  ConsentRequests(
      Muster.ClientContext context,
      String app,
      Supplier<RestartFacts> restartFacts,
      LongSupplier unchangedMillis,
      SessionManager sessions,
      RestartHandler handler) {
    this.context = context;
    this.app = app;
    this.restartFacts = restartFacts;
    this.unchangedMillis = unchangedMillis;
    this.sessions = sessions;
    this.handler = handler;
    this.run = Long.toHexString(context.random().nextLong());
  }

  /** Leaves a permit unused while the condition is false. Call it before the first request. */
  ConsentRequests onlyIf(BooleanSupplier condition) {
    canRestart = condition;
    return this;
  }

  @Override
  public String encode(boolean single, boolean ready, boolean exiting) {
    RestartFacts facts = restartFacts.get();
    // Each changed body is a replicated write, so locks are mentioned only when they matter.
    boolean holdsLocks = facts.isNeeded() && sessions.holdsLocks();
    return """
    {"run":"%s","single":%b,"ready":%b,"holdsLocks":%b,"startedWithCanary":%b,"losesKeys":%b,"exiting":%b}\
    """
        .formatted(
            run, single, ready, holdsLocks, facts.startedWithCanary(), facts.losesKeys(), exiting);
  }

  @Override
  public CompletableFuture<Boolean> send(String body) {
    mayBeQuiet = false;
    String path = ApiPaths.named(context.namespace(), "restarts", app) + "/consent";
    Call call =
        Call.write("PUT", path, Texts.utf8(body), true)
            .withHeader("Content-Type", "application/json")
            .withHeader("Muster-Client", context.clientName());
    return context
        .calls()
        .tryEachServer(withCheckOutput(call), TIMEOUT_MILLIS)
        .thenApply(response -> {
          if (!response.isSuccess()) {
            throw MusterException.from(response, Outcome.NOT_DONE);
          }
          JsonBody decision = JsonBody.of(response);
          mayBeQuiet = decision.isSet("quiet");
          return decision.flag("restart") && canRestart.getAsBoolean();
        });
  }

  /**
   * Every restart follows a change of what the process is served, so its watch gives notice. After
   * any such news, the server gets a whole interval in which to take back its {@code quiet}.
   */
  @Override
  public boolean isQuiet() {
    return mayBeQuiet
        && !restartFacts.get().isNeeded()
        && unchangedMillis.getAsLong() >= RestartConsent.QUIET_POLL_MILLIS;
  }

  private Call withCheckOutput(Call call) {
    return handler
        .lastFailure()
        .map(text -> text.substring(0, Math.min(text.length(), CHECK_OUTPUT_CHARS_MAX)))
        .map(text -> call.withHeader("Muster-Check-Output", text.replaceAll("[^ -~]", "?").strip()))
        .orElse(call);
  }
}
