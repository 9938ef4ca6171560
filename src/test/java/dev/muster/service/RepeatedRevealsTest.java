package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditLimits;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepeatedRevealsTest {
  @Test
  void pollsDoNotPostponeTheNextRecord() {
    AtomicLong nanos = new AtomicLong();
    RepeatedReveals reveals = new RepeatedReveals(nanos::get);
    Caller caller = Caller.unauthenticated("10.0.0.1", "");
    assertFalse(reveals.isRepeated(caller, "a@1"));
    nanos.set(AuditLimits.REPEATED_REVEAL_INTERVAL.toNanos() - 1);
    assertTrue(reveals.isRepeated(caller, "a@1"));
    nanos.incrementAndGet();
    assertFalse(reveals.isRepeated(caller, "a@1"));
  }
}
