package dev.muster.client;

/** A watch on a service that keeps the last known instances during an outage. Thread-safe. */
public interface ServiceWatch extends Subscription {
  /** Returns the latest list from memory. It is empty and stale until first loaded. */
  ServiceInstances instances();
}
