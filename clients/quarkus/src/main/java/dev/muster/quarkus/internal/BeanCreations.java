package dev.muster.quarkus.internal;

import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.context.spi.CreationalContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tells whether a thread is creating a singleton or an application-scoped bean, without a look at
 * its stack. The build makes ArC create such beans through this class.
 */
public final class BeanCreations {
  private static final List<Thread> CREATING = new CopyOnWriteArrayList<>();

  private BeanCreations() {}

  /** Called in place of {@code bean.create(context)}. */
  public static <T> T create(Contextual<T> bean, CreationalContext<T> context) {
    CREATING.add(Thread.currentThread());
    try {
      return bean.create(context);
    } finally {
      CREATING.remove(Thread.currentThread());
    }
  }

  public static boolean isCreating() {
    return CREATING.contains(Thread.currentThread());
  }
}
