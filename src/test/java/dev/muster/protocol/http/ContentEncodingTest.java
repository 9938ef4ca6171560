package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContentEncodingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gzip                                | true
          GZIP                                | true
          x-gzip                              | true
          deflate, gzip;q=1.0, *;q=0.5        | true
          gzip;q=0                            | false
          gzip;q=0.000                        | false
          gzip;q=0, *                         | false
          *                                   | true
          *;q=0                               | false
          br                                  | false
          identity                            | false
          identity;q=0.5, gzip;q=0.5          | true
          identity;q=1, gzip;q=0.5            | false
          identity;q=0.5, *;q=0.4             | false
          identity;q=0, *;q=0                 | false
          gzip;q=x                            | false
          gzip;q=1.5                          | false
          gzip ; q=0.001                      | true
          ,,                                  | false
          """)
  void weightsAreHonoured(String header, boolean accepted) {
    assertEquals(accepted, ContentEncoding.acceptsGzip(header));
  }

  @ParameterizedTest
  @CsvSource({
    "application/json, true",
    "Application/YAML; charset=utf-8, true",
    "application/problem+json, true",
    "text/plain, true",
    "text/x-java-properties, true",
    "application/octet-stream, false",
    "image/png, false"
  })
  void textIsCompressible(String type, boolean compressible) {
    assertEquals(compressible, ContentEncoding.isCompressible(type, 1_024));
    assertEquals(false, ContentEncoding.isCompressible(type, 1_023));
  }

  @Test
  void gzipRoundTrips() throws IOException {
    byte[] plain = "some text, ".repeat(1_000).getBytes(StandardCharsets.UTF_8);
    byte[] compressed = Gzip.of(plain);
    assertArrayEquals(
        plain, new GZIPInputStream(new ByteArrayInputStream(compressed)).readAllBytes());
  }

  @Test
  void streamsShareTheirCompressedParts() throws IOException {
    byte[] text = "some text, ".repeat(1_000).getBytes(StandardCharsets.UTF_8);
    byte[] noise = new byte[300_000];
    new Random(1).nextBytes(noise);
    List<byte[]> parts =
        List.of(
            text,
            new byte[0],
            Arrays.copyOf(noise, 1_023),
            Arrays.copyOf(noise, 1_024),
            noise,
            text);

    List<byte[]> pieces = Gzip.ofParts(parts).await().indefinitely();

    assertArrayEquals(
        join(parts), new GZIPInputStream(new ByteArrayInputStream(join(pieces))).readAllBytes());
    assertSame(pieces.get(1), Gzip.ofParts(List.of(text)).await().indefinitely().get(1));
  }

  private static byte[] join(List<byte[]> parts) {
    return HttpResult.wrap(parts.toArray(byte[][]::new)).getBytes();
  }

  @Test
  void requestsForOneArrayShareACompressionThatIsInProgress() {
    byte[] plain = {1};
    byte[] compressed = {2};
    List<Runnable> worker = new ArrayList<>();
    assertNull(GzipCache.BODIES.find(plain));
    var first = GzipCache.BODIES.compress(plain, () -> compressed, worker::add);
    assertSame(first, GzipCache.BODIES.compress(plain, () -> new byte[1], worker::add));
    assertEquals(1, worker.size());
    worker.get(0).run();
    assertSame(compressed, GzipCache.BODIES.find(plain).getNow(null));
    assertNull(GzipCache.BODIES.find(plain.clone()));
  }
}
