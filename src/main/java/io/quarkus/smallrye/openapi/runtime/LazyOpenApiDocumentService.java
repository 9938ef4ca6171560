package io.quarkus.smallrye.openapi.runtime;

import io.quarkus.arc.Unremovable;
import io.quarkus.arc.profile.UnlessBuildProfile;
import io.quarkus.smallrye.openapi.OpenApiFilter.RunStage;
import io.quarkus.smallrye.openapi.runtime.filter.AutoSecurityFilter;
import io.smallrye.openapi.runtime.io.Format;
import io.vertx.ext.web.Router;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the OpenAPI document on its first request, which runs on a worker thread. Quarkus would
 * parse it and write it in two formats during startup, in a third of the main thread's time.
 *
 * <p>This class is in Quarkus' package to override a package-private method. That needs one class
 * loader for both, which dev mode and {@code @QuarkusTest} do not have.
 */
@Singleton
@Unremovable
@Alternative
@Priority(1)
@UnlessBuildProfile(anyOf = {"dev", "test"})
@NullMarked
class LazyOpenApiDocumentService extends OpenApiDocumentService {
  private static final int BEFORE_QUARKUS = -100;

  private final List<Runnable> unprepared = new ArrayList<>();

  /** Quarkus serves {@code /q/openapi} on a worker, but its file names on the event loop. */
  void prepareOnWorker(@Observes Router router) {
    router
        .routeWithRegex("/q/openapi\\.(json|ya?ml)/?")
        .order(BEFORE_QUARKUS)
        .blockingHandler(
            context -> {
              prepareNow();
              context.next();
            },
            false);
  }

  @Override
  synchronized void prepareDocument(
      @Nullable AutoSecurityFilter security, Map<RunStage, List<String>> filters, String name) {
    unprepared.add(() -> super.prepareDocument(security, filters, name));
  }

  @Override
  public byte[] getDocument(String name, Format format) {
    prepareNow();
    return super.getDocument(name, format);
  }

  private synchronized void prepareNow() {
    unprepared.forEach(Runnable::run);
    unprepared.clear();
  }
}
