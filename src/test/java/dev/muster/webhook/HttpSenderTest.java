package dev.muster.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Ports;
import dev.muster.outbound.FloodingServer;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Delivery.Attempt;
import dev.muster.outbox.Receiver;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.Webhook.Format;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class HttpSenderTest {
  /** The test vector of the Standard Webhooks libraries. */
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  private static final long SECONDS = 1_614_265_330;

  private final Receiver receiver = new Receiver();
  private String allowed = "127.0.0.1/32";
  private Duration timeout = Duration.ofSeconds(60);

  @AfterEach
  void close() {
    receiver.close();
  }

  private Attempt send(String url, Format format, String secret, String summary) {
    var settings = new Webhook.Settings(url, format, List.of(), "", secret);
    var delivery =
        new Delivery(
            "d0",
            "msg_1",
            "rollout.halted",
            summary,
            Bytes.utf8("{\"item\":\"ä\"}"),
            7,
            1_000,
            Delivery.Status.PENDING,
            0,
            new Attempt(0, 0, "", 0, 0));
    try (HttpSender sender =
        new HttpSender(
            OutboundPolicy.of(allowed),
            (state, namespace, owner, text) -> text,
            () -> SECONDS * 1_000,
            timeout)) {
      return sender
          .send(State.EMPTY, new Webhook("shop", "a", 1, 1, 1, false, settings), delivery)
          .join();
    }
  }

  private Attempt send(String url) {
    return send(url, Format.STANDARD, "", "text");
  }

  @Test
  void signatureMatchesTheReferenceVector() {
    assertEquals(
        "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
        SigningSecret.parse(SECRET)
            .sign("msg_p5jXN8AQM9LWM0D4loKWxJek", SECONDS, "{\"test\": 2432232314}"));
  }

  @Test
  void postsASignedEvent() {
    assertEquals(
        new Attempt(SECONDS * 1_000, 200, "", 0, 1),
        send(receiver.url("/a%20b?c=d#e"), Format.STANDARD, SECRET, "text"));
    Receiver.Request request = receiver.requests().get(0);
    assertEquals("/a%20b?c=d", request.target());
    assertEquals(
        """
        {"type":"rollout.halted","timestamp":"1970-01-01T00:00:01Z","data":\
        {"namespace":"shop","revision":7,"summary":"text","item":"ä"}}\
        """,
        request.body());
    assertEquals("msg_1", request.id());
    assertEquals("" + SECONDS, request.headers().getFirst("webhook-timestamp"));
    assertEquals(
        SigningSecret.parse(SECRET).sign("msg_1", SECONDS, request.body()),
        request.headers().getFirst("webhook-signature"));
  }

  @Test
  void slackMessageEscapesUsersText() {
    send(receiver.url(""), Format.SLACK, "", "<!channel> &\n@here [a](b) ann@example.org");
    Receiver.Request request = receiver.requests().get(0);
    assertEquals(
        "[shop] &lt;!channel&gt; &amp; @\u200bhere [a]\u200b(b) ann@example.org",
        request.json().path("text").asText());
    assertNull(request.headers().getFirst("webhook-signature"));
  }

  @Test
  void followsNoRedirect() {
    receiver.respondWith(307);
    assertEquals("HTTP 307: redirects are not followed", send(receiver.url("/")).error());
    assertEquals(1, receiver.requests().size());
  }

  @Test
  void checksTheAddressBeforeConnecting() {
    allowed = "127.0.0.2/32";
    assertEquals(
        "127.0.0.1 is not allowed by muster.outbound.allow", send(receiver.url("/")).error());
    assertEquals(List.of(), receiver.requests());
  }

  @Test
  void timesOut() {
    timeout = Duration.ofMillis(300);
    receiver.respondWith(Receiver.HANG);
    assertEquals("No response within 300 ms", send(receiver.url("/token")).error());
  }

  @ParameterizedTest
  @MethodSource("dev.muster.outbound.FloodingServer#responses")
  void stopsReadingAHugeResponse(String start, String repeated, boolean isBody) throws Exception {
    try (var server = new FloodingServer(start, repeated)) {
      String error = send("http://127.0.0.1:" + server.port()).error();
      assertTrue(error.startsWith(isBody ? "HTTP 500" : "No valid HTTP response"), error);
      server.assertCutOff();
    }
  }

  @Test
  void connectionErrorOmitsThePath() {
    String error = send("http://127.0.0.1:" + Ports.free() + "/token").error();
    assertTrue(error.startsWith("Connection refused"), error);
    assertFalse(error.contains("token"), error);
  }

  @ParameterizedTest
  @CsvSource({
    "429, 30, 30",
    "503, 'Thu, 25 Feb 2021 15:03:10 GMT', 60",
    "503, 'Wed, 24 Feb 2021 15:03:10 GMT', 0",
    "503, 'Fri, 26 Feb 2021 15:03:10 GMT', 3600",
    "429, 99999999999999999999, 3600",
    "429, -5, 0",
    "429, '', 0",
    "200, 30, 0"
  })
  void readsRetryAfter(int status, String header, long seconds) {
    receiver.respondWith(status);
    receiver.sendRetryAfter(header);
    assertEquals(seconds * 1_000, send(receiver.url("/")).retryAfterMillis());
  }
}
