package dev.muster.client.internal.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class LimitedBodyTest {
  @Test
  void theLimitAppliesToTheDecompressedBody() throws IOException {
    assertArrayEquals(new byte[1_000], receiveZeros(1_000).join());
    assertTrue(receiveZeros(1_001).isCompletedExceptionally());
  }

  private static CompletableFuture<byte[]> receiveZeros(int count) throws IOException {
    var compressed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(compressed)) {
      gzip.write(new byte[count]);
    }
    var body = new LimitedBody<byte[]>(1_000, true, CompletableFuture::completedFuture);
    body.onNext(List.of(ByteBuffer.wrap(compressed.toByteArray())));
    body.onComplete();
    return body.getBody().toCompletableFuture();
  }
}
