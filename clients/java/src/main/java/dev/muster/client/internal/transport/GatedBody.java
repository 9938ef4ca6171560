package dev.muster.client.internal.transport;

import java.net.ConnectException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request body that learns when the request has a connection, and can still stop it then.
 *
 * <p>The JDK has no callback for that moment. But it asks for the body's length once it has
 * connected, and cannot write the request's head without it.
 */
final class GatedBody implements BodyPublisher {
  private final BodyPublisher content;
  private final BooleanSupplier maySend;
  private final CompletableFuture<Boolean> isSent = new CompletableFuture<>();

  GatedBody(byte @Nullable [] bytes, BooleanSupplier maySend) {
    this.content = bytes == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(bytes);
    this.maySend = maySend;
  }

  @Override
  public long contentLength() {
    if (!isSent.isDone()) { // The JDK asks again when it repeats a GET.
      isSent.complete(maySend.getAsBoolean());
    }
    if (!isSent.join()) {
      throw new CancellationException("the request is no longer needed");
    }
    return content.contentLength();
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
    content.subscribe(subscriber);
  }

  /** Closes the gate, and returns the failure as a {@link ConnectException} if nothing was sent. */
  Throwable fail(Throwable failure) {
    isSent.complete(false);
    return isSent.join() || failure instanceof ConnectException
        ? failure
        : new ConnectException(failure.toString()).initCause(failure);
  }
}
