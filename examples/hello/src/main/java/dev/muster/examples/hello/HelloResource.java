package dev.muster.examples.hello;

import jakarta.inject.Provider;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Returns the current greeting. */
@Path("/hello")
public class HelloResource {
  private final Provider<String> greeting;

  HelloResource(@ConfigProperty(name = "greeting") Provider<String> greeting) {
    this.greeting = greeting;
  }

  @GET
  public String hello() {
    return greeting.get();
  }
}
