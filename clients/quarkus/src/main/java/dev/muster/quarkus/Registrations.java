package dev.muster.quarkus;

import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.Registration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps one registered instance per name, which can be replaced. Thread-safe; methods block. */
public final class Registrations {
  private final Muster client;
  private final Map<String, Slot> slots = new ConcurrentHashMap<>();
  private volatile Runnable beforeExit = () -> {};

  Registrations(Muster client) {
    this.client = client;
  }

  /** The registration for one name, with its own lock so that other names are not blocked. */
  private static final class Slot {
    private @Nullable Registration registration;

    synchronized void replace(Muster client, String service, Instance instance) {
      close();
      registration = client.register(service, instance);
    }

    synchronized void close() {
      Registration before = registration;
      registration = null;
      if (before != null) {
        before.close();
      }
    }
  }

  /**
   * Registers an instance, replacing the previous one with this name.
   *
   * @throws dev.muster.client.MusterException if the servers reject it
   */
  public void replace(String name, String service, Instance instance) {
    slots.computeIfAbsent(name, unused -> new Slot()).replace(client, service, instance);
  }

  /** Deregisters the instance with this name, if there is one. */
  public void close(String name) {
    Slot slot = slots.get(name);
    if (slot != null) {
      slot.close();
    }
  }

  /** Sets the action to finish before the client is closed at JVM exit. */
  public void beforeExit(Runnable action) {
    beforeExit = action;
  }

  void prepareForExit() {
    beforeExit.run();
  }
}
