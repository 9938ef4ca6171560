package dev.muster.protocol.consul;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.error.MusterException;
import java.time.Duration;
import org.jboss.logging.Logger;

/**
 * Logs refused registrations, once a minute for each address and error code. Spring Cloud Consul 5
 * ignores a 4xx, so its application would run without an instance, and nothing would say why.
 */
final class RefusedRegistrationLog {
  private static final Logger LOG = Logger.getLogger(RefusedRegistrationLog.class);
  private static final int MESSAGES_PER_MINUTE_MAX = 100;

  private final Cache<String, Boolean> logged =
      Caffeine.newBuilder().executor(Runnable::run).expireAfterWrite(Duration.ofMinutes(1)).build();

  /** Takes any failed request, and returns whether it was logged. */
  boolean report(String path, String address, MusterException error) {
    if (!path.endsWith("/v1/agent/service/register")) {
      return false;
    }
    logged.cleanUp();
    String code = error.code().text();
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
