package dev.muster.quarkus.deployment.devservices;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jboss.logging.Logger;

/** A running server whose namespace has the items of the seed folder. */
final class DevServer implements AutoCloseable {
  /** The inputs of a server. A change requires a new one. */
  record Spec(Path server, int port, Duration startTimeout, String namespace, Path seed) {}

  private static final Logger LOG = Logger.getLogger(DevServer.class);
  private static final long READY_POLL_MILLIS = 50;
  private static final long SEED_POLL_MILLIS = 500;

  private final Spec spec;
  private final ServerProcess process;
  private final URI url;
  private final Seed seed;

  private DevServer(Spec spec, ServerProcess process, URI url, Seed seed) {
    this.spec = spec;
    this.process = process;
    this.url = url;
    this.seed = seed;
  }

  /** Starts and seeds a server. Fails, and leaves nothing running, if a seed file is invalid. */
  static DevServer start(Spec spec) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + spec.startTimeout().toNanos();
    ServerProcess process = ServerProcess.launch(spec.server(), spec.port());
    try {
      URI url = process.awaitUrl(spec.startTimeout());
      ServerApi api = new ServerApi(url, spec.namespace());
      while (!api.isReady()) {
        if (System.nanoTime() - deadline > 0) {
          throw process.failure("was not ready within muster.devservices.start-timeout");
        }
        Thread.sleep(READY_POLL_MILLIS);
      }
      api.createNamespace();
      Seed seed = new Seed(spec.seed(), api);
      seed.publishChanges();
      return new DevServer(spec, process, url, seed);
    } catch (IOException | InterruptedException | RuntimeException e) {
      process.close();
      throw e;
    }
  }

  URI url() {
    return url;
  }

  /** Returns a cache directory that ends with this server, as its revisions do. */
  Path clientCache() {
    return process.directory().resolve("client-cache");
  }

  boolean isRunning(Spec required) {
    return spec.equals(required) && process.isAlive();
  }

  /** Publishes changes to the seed folder in the background, until the server stops. */
  void watchSeed() {
    Thread watcher = new Thread(this::pollSeed, "muster-devservices-seed");
    watcher.setDaemon(true);
    watcher.start();
  }

  private void pollSeed() {
    String lastFailure = null;
    try {
      while (process.isAlive()) {
        try {
          seed.publishChanges();
          lastFailure = null;
        } catch (IOException e) {
          if (!Objects.equals(e.getMessage(), lastFailure)) {
            LOG.error(e.getMessage());
          }
          lastFailure = e.getMessage();
        }
        Thread.sleep(SEED_POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
