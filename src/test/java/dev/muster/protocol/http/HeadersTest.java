package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeadersTest {
  /** A plus sign separates the values of repeated headers. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          30 | wait=30
          30 | return=minimal, WAIT = "30"
          30 | respond-async;wait=30;wait=5
          30 | return=minimal+wait=30+wait=5
          30 | waiting=1,,wait=30,
          0  | return=minimal
          0  | ''
          """)
  void findsTheFirstWait(long seconds, String values) {
    assertEquals(seconds, Headers.requestedSeconds(List.of(values.split("\\+", -1))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait", "wait=", "wait=-1", "wait=1.5", "wait=1=2", "a, wait ;wait=1"})
  void rejectsAMalformedWait(String value) {
    var error = assertThrows(MusterException.class, () -> Headers.requestedSeconds(List.of(value)));

    assertEquals(ErrorCode.INVALID_HEADER, error.code());
  }
}
