package dev.muster.bank;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.quarkus.arc.InjectableBean;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Makes its calls, prints what it sees, and ends when its standard input does. */
@QuarkusMain
public class Bank implements QuarkusApplication {
  private static final AtomicInteger CHECKS = new AtomicInteger();

  private final Clients clients;
  private final Tracer tracer;
  private final BeanManager beans;

  Bank(Clients clients, Tracer tracer, BeanManager beans) {
    this.clients = clients;
    this.tracer = tracer;
    this.beans = beans;
  }

  @Produces
  @Singleton
  @Readiness
  static HealthCheck check() {
    return () -> HealthCheckResponse.up("check " + CHECKS.incrementAndGet());
  }

  @Override
  public int run(String... arguments) throws IOException {
    Span job = tracer.spanBuilder("job").startSpan();
    job.storeInContext(Context.current()).wrap((Runnable) clients::call).run();
    System.out.println("trace " + job.getSpanContext().getTraceId());
    System.out.println("intact " + clients.areBeansIntact());
    for (var bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
      String source = ((InjectableBean<?>) bean).getKind() + " " + bean.getBeanClass().getName();
      bean.getTypes()
          .forEach(type -> System.out.println("type " + type.getTypeName() + " of " + source));
    }
    System.in.readAllBytes();
    System.out.println("checks " + CHECKS.get());
    return 0;
  }
}
