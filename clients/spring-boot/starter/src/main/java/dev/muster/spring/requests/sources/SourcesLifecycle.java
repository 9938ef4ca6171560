package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** Counts from the application's readiness until its shutdown, ignoring child contexts' events. */
final class SourcesLifecycle implements ApplicationListener<ApplicationEvent> {
  private final SourceCounter counter;
  private final ApplicationContext context;
  private final Optional<LoggedErrors> errors;

  SourcesLifecycle(SourceCounter counter, ApplicationContext context) {
    this.counter = counter;
    this.context = context;
    this.errors = LoggedErrors.find(counter);
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof ApplicationReadyEvent ready) {
      start(ready.getApplicationContext());
    } else if (event instanceof ApplicationStartedEvent started
        && !context.getEnvironment().containsProperty("local.server.port")) {
      // A worker may do all its work in a runner, and Spring then never calls it ready.
      start(started.getApplicationContext());
    } else if (event instanceof ContextClosedEvent && event.getSource().equals(context)) {
      counter.stop();
      errors.ifPresent(LoggedErrors::detach);
    }
  }

  private void start(ApplicationContext source) {
    if (source.equals(context)) {
      counter.start(() -> errors.map(LoggedErrors::refresh).orElseGet(Map::of));
    }
  }
}
