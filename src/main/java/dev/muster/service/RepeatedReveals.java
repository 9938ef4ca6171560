package dev.muster.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.muster.audit.AuditLimits;
import dev.muster.store.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Keeps the polls of applications from flooding the audit log. Nothing proves that a caller is a
 * program, so the first reveal to a credential at an address is always recorded, and only its
 * repetitions are left out. Thread-safe.
 */
final class RepeatedReveals {
  /** A reveal that has been evicted is recorded again. */
  private static final int REMEMBERED_MAX = 50_000;

  private final Cache<ByteBuffer, Boolean> recorded;

  RepeatedReveals(Ticker ticker) {
    recorded =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(ticker)
            .maximumSize(REMEMBERED_MAX)
            .expireAfterWrite(AuditLimits.REPEATED_REVEAL_INTERVAL)
            .build();
  }

  /** Returns whether the caller has had these versions lately, and otherwise remembers them. */
  boolean isRepeated(Caller caller, String versions) {
    String reveal =
        String.join(
            "\n",
            caller.identity().kind().text(),
            caller.identity().name(),
            caller.address(),
            versions);
    var key = ByteBuffer.wrap(Sha256.of(reveal.getBytes(StandardCharsets.UTF_8)));
    return recorded.asMap().putIfAbsent(key, true) != null;
  }
}
