package dev.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DisplayTextTest {
  @Test
  void doesNotSplitASurrogatePair() {
    assertEquals("ab…", DisplayText.oneLine("ab🚀 more", 4));
    assertEquals("ab🚀…", DisplayText.oneLine("ab🚀 more", 5));
  }
}
