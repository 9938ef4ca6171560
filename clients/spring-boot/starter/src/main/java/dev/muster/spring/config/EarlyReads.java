package dev.muster.spring.config;

import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Starts to record reads before logging is set up, which reads the keys of {@code
 * logback-spring.xml}. The environment's post-processors have run by then. Their reads do not
 * count, because they run again at each change.
 */
final class EarlyReads
    implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 1;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    if (event.getEnvironment().getPropertySources().get(KeyReaders.SOURCE_NAME)
        instanceof KeyReaders.Source source) {
      source.activate(event.getEnvironment());
    }
  }
}
