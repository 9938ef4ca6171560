package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.MusterException.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the state machine on one thread, with a scripted server. */
class RestartConsentTest implements RestartConsent.Server, RestartHandler {
  private final ManualTimer timer = new ManualTimer();
  private final List<String> sent = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();

  /** The handler's calls that have not returned, while {@link #handlerHangs} is set. */
  private final List<Runnable> hanging = new ArrayList<>();

  private final RestartConsent consent =
      new RestartConsent(this, RestartOptions.DEFAULT, this, timer, this::execute);

  private CompletableFuture<Boolean> response = CompletableFuture.completedFuture(false);
  private BooleanSupplier readiness = () -> true;
  private boolean handlerHangs;
  private boolean isQuiet;

  @BeforeEach
  void start() {
    consent.start();
  }

  @Test
  void pollsEveryFiveSecondsAndAfterAChange() {
    timer.advance(11_000);
    assertEquals(List.of("ready", "ready", "ready"), sent);
    readiness =
        () -> {
          throw new IllegalStateException("no database");
        };
    timer.advance(2_000);
    assertEquals(List.of("ready", "ready", "ready", "unready"), sent);
    assertEquals(List.of(), calls);
  }

  @Test
  void aQuietProcessPollsOnceAMinuteButSendsAChangeAtOnce() {
    isQuiet = true;
    timer.advance(121_000);
    assertEquals(List.of("ready", "ready", "ready"), sent);
    readiness = () -> false;
    timer.advance(2_000);
    assertEquals(List.of("ready", "ready", "ready", "unready"), sent);
  }

  @Test
  void aProcessThatIsNoLongerQuietPollsWhenItWouldHaveOtherwise() {
    isQuiet = true;
    timer.advance(22_000);
    isQuiet = false;
    timer.advance(3_000);
    assertEquals(1, sent.size());
    timer.advance(500);
    assertEquals(2, sent.size());
    timer.advance(5_000);
    assertEquals(3, sent.size());
  }

  @Test
  void servesThroughTheDelayAndExitsOnce() {
    answer(true, 35_000);
    assertEquals(List.of("stop"), calls);
    assertEquals(Collections.nCopies(7, "ready"), sent);
    timer.advance(500);
    assertEquals("ready, exiting", lastSent());
    timer.advance(60_000);
    assertEquals(List.of("stop", "exit"), calls);
    assertEquals(List.of(), timer.delays());
  }

  @Test
  void aProcessThatHasNeverBeenReadyExitsWithoutAFurtherDelay() {
    readiness = () -> false;
    answer(false, 35_000);
    answer(true, 1_000);
    assertEquals(List.of("stop", "exit"), calls);
  }

  @Test
  void keepsPollingWhileTheCheckAndTheDrainHang() {
    handlerHangs = true;
    answer(true, 60_000);
    assertEquals(Collections.nCopies(12, "unready"), sent);
    handlerHangs = false;
    hanging.forEach(Runnable::run);
    timer.advance(500);
    assertEquals(List.of("stop", "exit"), calls);
  }

  @Test
  void aWithdrawnRequestResumesTrafficAndTheNextGetsTheWholeDelay() {
    answer(true, 20_000);
    answer(false, 5_000);
    answer(true, 35_000);
    assertEquals(List.of("stop", "resume", "stop"), calls);
  }

  @Test
  void staysIfTheExitIsDenied() {
    answer(true, 35_000);
    answer(false, 1_000);
    assertEquals(List.of("stop", "resume"), calls);
    assertEquals(List.of("ready, exiting", "ready"), sent.subList(7, sent.size()));
  }

  @Test
  void staysIfTheExitGetsNoAnswer() {
    answer(true, 35_000);
    fail(503, 30_000);
    assertEquals(List.of("stop", "resume"), calls);
    assertEquals("ready", lastSent());
  }

  @Test
  void outlastsAnElection() {
    answer(true, 35_000);
    fail(503, 15_000);
    answer(true, 5_000);
    assertEquals(List.of("stop", "exit"), calls);
  }

  @Test
  void asksRarelyAfterARefusal() {
    answer(true, 5_000);
    List.of(403, 404).forEach(status -> fail(status, 60_000));
    assertEquals(3, sent.size());
    assertEquals(List.of("stop", "resume"), calls);
  }

  @Test
  void ignoresAnAnswerAfterItIsClosed() {
    answer(true, 35_000);
    CompletableFuture<Boolean> late = new CompletableFuture<>();
    response = late;
    timer.advance(500);
    consent.close();
    late.complete(true);
    assertEquals(List.of("stop"), calls);
  }

  private void answer(boolean restart, long forMillis) {
    response = CompletableFuture.completedFuture(restart);
    timer.advance(forMillis);
  }

  private void fail(int status, long forMillis) {
    response =
        CompletableFuture.failedFuture(
            new MusterException("scripted", status, "scripted", Outcome.UNKNOWN, -1, 0, null));
    timer.advance(forMillis);
  }

  private String lastSent() {
    return sent.get(sent.size() - 1);
  }

  private void execute(Runnable task) {
    if (handlerHangs) {
      hanging.add(task);
    } else {
      task.run();
    }
  }

  @Override
  public String encode(boolean single, boolean ready, boolean exiting) {
    return (ready ? "ready" : "unready") + (exiting ? ", exiting" : "");
  }

  @Override
  public CompletableFuture<Boolean> send(String body) {
    sent.add(body);
    return response;
  }

  @Override
  public boolean isQuiet() {
    return isQuiet;
  }

  @Override
  public boolean isReady() {
    return readiness.getAsBoolean();
  }

  @Override
  public void stopTraffic() {
    calls.add("stop");
  }

  @Override
  public void resumeTraffic() {
    calls.add("resume");
  }

  @Override
  public void exit(Duration timeout) {
    calls.add("exit");
  }
}
