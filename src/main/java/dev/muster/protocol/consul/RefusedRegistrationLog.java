package dev.muster.protocol.consul;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.error.MusterException;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Logs refused registrations, once a minute for each address and error code, and keeps the last one
 * for the list of problems. Spring Cloud Consul 5 neither fails nor retries on any status, and does
 * not even log a 4xx, so its application runs without an instance.
 */
@Singleton
public final class RefusedRegistrationLog {
  private static final Logger LOG = Logger.getLogger(RefusedRegistrationLog.class);
  private static final int MESSAGES_PER_MINUTE_MAX = 100;
  private static final Duration KEPT = Duration.ofDays(1);

  private record Refusal(String text, long nanos) {}

  private final Cache<String, Boolean> logged =
      Caffeine.newBuilder().executor(Runnable::run).expireAfterWrite(Duration.ofMinutes(1)).build();

  private volatile @Nullable Refusal last;

  /** Returns the address and the error code of the last day's last refusal. */
  public Optional<String> latest(long nowNanos) {
    return Optional.ofNullable(last)
        .filter(refusal -> nowNanos - refusal.nanos < KEPT.toNanos())
        .map(Refusal::text);
  }

  /** Takes any failed request, and returns whether it was logged. */
  boolean report(String path, String address, MusterException error) {
    if (!path.endsWith("/v1/agent/service/register")) {
      return false;
    }
    logged.cleanUp();
    String code = error.code().text();
    last = new Refusal(address + " with " + code, System.nanoTime());
    if (logged.estimatedSize() >= MESSAGES_PER_MINUTE_MAX
        || logged.asMap().putIfAbsent(address + " " + code, true) != null) {
      return false;
    }
    LOG.warnf(
        "Refused the registration of a Consul client at %s: %s: %s",
        address, code, error.detail().replaceAll("\\p{Cntrl}", " "));
    return true;
  }
}
