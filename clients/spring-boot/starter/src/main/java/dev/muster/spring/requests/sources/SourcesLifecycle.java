package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

/** Counts from the application's readiness until its shutdown, ignoring child contexts' events. */
final class SourcesLifecycle {
  private final SourceCounter counter;
  private final ApplicationContext context;
  private final Optional<LoggedErrors> errors;

  SourcesLifecycle(SourceCounter counter, ApplicationContext context) {
    this.counter = counter;
    this.context = context;
    this.errors = LoggedErrors.find(counter);
  }

  /** A worker may do all its work in a runner, and Spring then never calls it ready. */
  @EventListener
  void started(ApplicationStartedEvent event) {
    if (!context.getEnvironment().containsProperty("local.server.port")) {
      start(event.getApplicationContext());
    }
  }

  @EventListener
  void ready(ApplicationReadyEvent event) {
    start(event.getApplicationContext());
  }

  private void start(ApplicationContext source) {
    if (source.equals(context)) {
      counter.start(() -> errors.map(LoggedErrors::refresh).orElseGet(Map::of));
    }
  }

  @EventListener
  void closed(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      counter.stop();
      errors.ifPresent(LoggedErrors::detach);
    }
  }
}
