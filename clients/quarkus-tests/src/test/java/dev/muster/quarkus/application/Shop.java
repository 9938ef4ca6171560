package dev.muster.quarkus.application;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A minimal application bean. */
@ApplicationScoped
public class Shop {
  @Inject
  @ConfigProperty(name = "shop.greeting")
  String greeting;

  @Inject
  @ConfigProperty(name = "shop.retries", defaultValue = "-1")
  Provider<Integer> retries;

  /** Returns the value injected when the bean was created. */
  public String greeting() {
    return greeting;
  }

  /** Returns the current value. */
  public int retries() {
    return retries.get();
  }
}
