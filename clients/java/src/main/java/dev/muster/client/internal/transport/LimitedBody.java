package dev.muster.client.internal.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Collects and decompresses a response body, and fails if it exceeds a size limit. */
final class LimitedBody<T> implements BodySubscriber<T> {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private final CompletionStage<T> result;
  private final int bytesMax;
  private final boolean isGzip;
  private Flow.@Nullable Subscription subscription;

  /** Creates a subscriber that passes the complete body to {@code then}. */
  LimitedBody(int bytesMax, boolean isGzip, Function<byte[], CompletionStage<T>> then) {
    this.isGzip = isGzip;
    this.bytesMax = bytesMax;
    this.result = body.thenCompose(then);
  }

  @Override
  public CompletionStage<T> getBody() {
    return result;
  }

  @Override
  public void onSubscribe(Flow.Subscription newSubscription) {
    subscription = newSubscription;
    newSubscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (ByteBuffer buffer : buffers) {
      if (body.isDone()) {
        return;
      }
      if (bytes.size() + buffer.remaining() > bytesMax) {
        if (subscription != null) {
          subscription.cancel();
        }
        body.completeExceptionally(tooLarge());
        return;
      }
      byte[] chunk = new byte[buffer.remaining()];
      buffer.get(chunk);
      bytes.writeBytes(chunk);
    }
  }

  @Override
  public void onError(Throwable failure) {
    body.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    try {
      body.complete(isGzip && bytes.size() > 0 ? decompress() : bytes.toByteArray());
    } catch (IOException e) {
      body.completeExceptionally(e);
    }
  }

  private byte[] decompress() throws IOException {
    try (var gzip = new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      byte[] plain = gzip.readNBytes(bytesMax);
      if (gzip.read() >= 0) {
        throw tooLarge();
      }
      return plain;
    }
  }

  private IOException tooLarge() {
    return new IOException("the response exceeds " + bytesMax + " bytes");
  }
}
