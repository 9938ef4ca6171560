package dev.muster.concurrent;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;

/** Creates Vert.x instances that share neither threads nor metrics with the server's. */
public final class EventLoops {
  private EventLoops() {}

  /** Returns an instance with this many threads in each pool. The caller must close it. */
  public static Vertx create(int threads) {
    return Vertx.vertx(
        new VertxOptions()
            .setEventLoopPoolSize(threads)
            .setWorkerPoolSize(threads)
            .setInternalBlockingPoolSize(threads)
            .setFileSystemOptions(
                new FileSystemOptions()
                    .setFileCachingEnabled(false)
                    .setClassPathResolvingEnabled(false)));
  }
}
