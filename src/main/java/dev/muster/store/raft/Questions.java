package dev.muster.store.raft;

import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.Peers.Topic;
import dev.muster.store.replicated.UnansweredException;
import dev.muster.store.replicated.UnansweredException.Reason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other nodes and matches their responses by id.
 *
 * <p>A request is {@code version(1) id(8) topic(1) payload}, and a response has a status instead of
 * the topic. The id never moves, so any node can reject a version that it does not support.
 */
final class Questions {
  static final byte VERSION = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES + 1;
  private static final Logger LOG = Logger.getLogger(Questions.class);

  // The status codes are part of the wire format.
  private static final int OK = 0;
  private static final int NOT_UNDERSTOOD = 1;
  private static final int BUSY = 2;
  private static final int TOO_LARGE = 3;
  private static final int FAILED = 4;

  private record Asked(Address to, String node, CompletableFuture<byte[]> answer) {}

  @FunctionalInterface
  interface Outlet {
    boolean send(Address receiver, int kind, byte[] content);
  }

  private final Outlet outlet;
  private final Executor executor;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Asked> pending = new ConcurrentHashMap<>();
  private final AtomicInteger asking = new AtomicInteger();
  private final AtomicInteger answering = new AtomicInteger();
  private final Map<Integer, Function<byte[], CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();

  Questions(Outlet outlet, Executor executor) {
    this.outlet = outlet;
    this.executor = executor;
  }

  void on(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
    handlers.put(topic.number(), handler);
  }

  /** Sends a request. The address is null if the node is unreachable. */
  CompletableFuture<byte[]> ask(
      String node, @Nullable Address to, Topic topic, byte[] question, Duration timeout) {
    if (question.length > Peers.QUESTION_BYTES_MAX) {
      return unanswered(node, Reason.TOO_LARGE);
    }
    if (to == null) {
      return unanswered(node, Reason.NOT_THERE);
    }
    if (asking.incrementAndGet() > Peers.QUESTIONS_MAX) {
      asking.decrementAndGet();
      return unanswered(node, Reason.BUSY);
    }
    long number = numbers.incrementAndGet();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    pending.put(number, new Asked(to, node, answer));
    long millis = Math.max(1, Math.min(timeout.toMillis(), Peers.QUESTION_TIMEOUT_MAX.toMillis()));
    CompletableFuture<byte[]> ended =
        answer
            .orTimeout(millis, TimeUnit.MILLISECONDS)
            .handleAsync(
                (content, failure) -> {
                  pending.remove(number);
                  asking.decrementAndGet();
                  if (failure == null) {
                    return content;
                  }
                  throw failure instanceof UnansweredException known
                      ? known
                      : new UnansweredException(node, Reason.TIMEOUT);
                },
                executor);
    byte[] framed = frame(number, topic.number(), question);
    if (!outlet.send(to, ChannelPeers.QUESTION, framed)) {
      answer.completeExceptionally(new UnansweredException(node, Reason.NOT_THERE));
    }
    return ended;
  }

  /** Fails the pending requests to nodes that have left the view. */
  void present(Set<Address> members) {
    pending
        .values()
        .forEach(
            each -> {
              if (!members.contains(each.to)) {
                each.answer.completeExceptionally(
                    new UnansweredException(each.node, Reason.NOT_THERE));
              }
            });
  }

  void answered(Address sender, byte[] message) {
    ByteBuffer buffer = ByteBuffer.wrap(message);
    byte version = buffer.get();
    Asked question = pending.get(buffer.getLong());
    int status = buffer.get();
    if (question == null || !question.to.equals(sender)) {
      return; // The request has already failed.
    }
    if (version == VERSION && status == OK) {
      byte[] content = new byte[buffer.remaining()];
      buffer.get(content);
      question.answer.complete(content);
      return;
    }
    question.answer.completeExceptionally(
        new UnansweredException(
            question.node, version == VERSION ? reason(status) : Reason.NOT_UNDERSTOOD));
  }

  private static Reason reason(int status) {
    return switch (status) {
      case NOT_UNDERSTOOD -> Reason.NOT_UNDERSTOOD;
      case BUSY -> Reason.BUSY;
      case TOO_LARGE -> Reason.TOO_LARGE;
      default -> Reason.FAILED;
    };
  }

  private static CompletableFuture<byte[]> unanswered(String node, Reason reason) {
    return CompletableFuture.failedFuture(new UnansweredException(node, reason));
  }

  void asked(Address sender, byte[] message) {
    ByteBuffer buffer = ByteBuffer.wrap(message);
    byte version = buffer.get();
    long number = buffer.getLong();
    Function<byte[], CompletableFuture<byte[]>> handler =
        version == VERSION ? handlers.get((int) buffer.get()) : null;
    if (handler == null) {
      reply(sender, number, NOT_UNDERSTOOD, new byte[0]);
      return;
    }
    if (answering.incrementAndGet() > Peers.QUESTIONS_MAX) {
      answering.decrementAndGet();
      reply(sender, number, BUSY, new byte[0]);
      return;
    }
    byte[] question = new byte[buffer.remaining()];
    buffer.get(question);
    CompletableFuture<byte[]> answer;
    try {
      answer = handler.apply(question);
    } catch (RuntimeException failed) {
      answer = CompletableFuture.failedFuture(failed);
    }
    // The timeout frees the slot of a handler that never completes, without failing its future.
    var unused =
        answer
            .copy()
            .orTimeout(Peers.QUESTION_TIMEOUT_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync(
                (content, failure) -> {
                  answering.decrementAndGet();
                  reply(sender, number, content, failure);
                },
                executor);
  }

  private void reply(
      Address asker, long number, byte @Nullable [] content, @Nullable Throwable failure) {
    if (content == null) {
      LOG.warnf("Failed to handle a request from %s: %s", asker, failure);
      reply(asker, number, FAILED, new byte[0]);
    } else if (content.length > Peers.ANSWER_BYTES_MAX) {
      LOG.warnf("The response of %d bytes to %s is too large", content.length, asker);
      reply(asker, number, TOO_LARGE, new byte[0]);
    } else {
      reply(asker, number, OK, content);
    }
  }

  private void reply(Address asker, long number, int status, byte[] content) {
    if (!outlet.send(asker, ChannelPeers.ANSWER, frame(number, status, content))) {
      LOG.debugf("Failed to send a response to %s", asker);
    }
  }

  private static byte[] frame(long number, int third, byte[] content) {
    return ByteBuffer.allocate(HEAD_BYTES + content.length)
        .put(VERSION)
        .putLong(number)
        .put((byte) third)
        .put(content)
        .array();
  }
}
