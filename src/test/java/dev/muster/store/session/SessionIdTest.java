package dev.muster.store.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionIdTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 0xabcdef, Long.MAX_VALUE})
  void parsesWhatItFormats(long id) {
    assertEquals(OptionalLong.of(id), SessionId.parse(SessionId.format(id)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "A", "g", "+1", "8000000000000000", "00000000000000001"})
  void rejectsAnythingElse(String text) {
    assertEquals(OptionalLong.empty(), SessionId.parse(text));
  }
}
