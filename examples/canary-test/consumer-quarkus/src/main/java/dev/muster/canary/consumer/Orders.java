package dev.muster.canary.consumer;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.reactive.messaging.Incoming;

/** Consumes a topic, without a port or a health check. */
@ApplicationScoped
public class Orders {
  @Incoming("orders")
  public void take(String order) {
    System.out.println("Took " + order);
  }
}
