package dev.muster.client.internal.agent;

import dev.muster.client.Held;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.RestartHandler;
import dev.muster.client.RestartOptions;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that acts for another program. Applying a version takes such a client long and can fail,
 * so it pulls versions from {@link Feed}s, and reports the results itself. Methods that wait for a
 * server throw {@link MusterException}. Thread-safe.
 */
public interface Agent extends AutoCloseable {
  /**
   * An effective configuration in the servers' detailed JSON form.
   *
   * @param isCanary whether a rollout has changed it
   */
  record Effective(ResourceSnapshot json, boolean isCanary) {}

  /**
   * The feed of an effective configuration, with one version in the client's disk cache, if it has
   * one. That version is encrypted as soon as it or a later one has a secret.
   */
  interface Configuration extends Feed<Effective> {
    Optional<Effective> cached();

    /** Caches a version, unless another process has cached a newer one. Logs a failure. */
    void cache(Effective version);
  }

  /** The program that Muster may restart. {@link #exit} is called once the restart is committed. */
  interface Restartable extends RestartHandler {
    boolean startedWithCanary();

    /** Returns whether a restart would take away a value that the program has. */
    boolean losesKeys();

    /** Returns for how long the program has had neither a new version nor a pending restart. */
    long settledMillis();

    /** Returns whether a successor could be launched. If not, a permit stays unused. */
    boolean canRestart();
  }

  Muster client();

  /** Returns the identity of the cluster in use, which is empty before the first response. */
  String cluster();

  /** Reads the namespace's list of applications as JSON. */
  byte[] applications();

  /**
   * Follows an application's effective configuration.
   *
   * @param parameters the query's parameters other than the client's labels
   */
  Configuration effective(String app, Map<String, String> parameters);

  /**
   * Follows the items below a prefix, by name. Each version comes from one state of the cluster.
   *
   * @param prefix a folder with a trailing slash, or empty for the whole namespace
   */
  Feed<SortedMap<String, ResourceSnapshot>> folder(String prefix);

  /** Like {@link #folder}, for these items. A read fails while one of them does not exist. */
  Feed<SortedMap<String, ResourceSnapshot>> items(List<String> names);

  /**
   * Follows a service's instances. A version has a line of JSON for each page, and does not exist
   * if the servers do not know the service. Drains wait until a version is confirmed.
   *
   * @param subscriber the name that drains wait for, or null if they must not wait. Only the
   *     client's own name is unsubscribed when the client closes
   */
  Feed<ResourceSnapshot> instances(
      String service, Map<String, String> filters, @Nullable String subscriber);

  /** Returns whether the first of these polls to end has news, and cancels the others. */
  boolean awaitChange(List<CompletableFuture<Boolean>> polls) throws InterruptedException;

  /**
   * Reports in the background what the program has made of a revision. Repeats are not sent, and
   * neither are reports on a cluster that the client has left.
   */
  void report(String cluster, String item, long revision, Verdict verdict);

  /** Lets Muster restart a program, and returns the action that ends this consent. */
  Runnable allowRestarts(String app, RestartOptions options, Restartable program);

  /**
   * Keeps checking that a lock is held, and fails if the first check does.
   *
   * @return a test that turns false after a forced release, or a third of the session's TTL before
   *     the cluster could give the lock to another session
   */
  BooleanSupplier monitor(Held lock);

  /** Makes {@link #close} tell the servers that the client's process has ended. */
  void markEnded();

  /** Waits briefly for the reports, and closes the client. */
  @Override
  void close();
}
