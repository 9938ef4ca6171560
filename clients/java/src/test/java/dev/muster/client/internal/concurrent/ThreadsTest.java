package dev.muster.client.internal.concurrent;

import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

class ThreadsTest {
  @Test
  void aThreadHasTheClassLoaderOfTheFactorysCreatorWhoeverStartsIt() {
    Thread current = Thread.currentThread();
    ClassLoader application = current.getContextClassLoader();
    ThreadFactory factory = Threads.named("test");
    current.setContextClassLoader(ClassLoader.getPlatformClassLoader());
    try {
      assertSame(application, factory.newThread(() -> {}).getContextClassLoader());
    } finally {
      current.setContextClassLoader(application);
    }
  }
}
