package dev.muster.bank;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;
import static org.mockito.Mockito.spy;

import io.quarkus.arc.Arc;
import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.client.Entity;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.rest.client.annotation.RegisterProvider;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/** Declares, builds and calls the application's HTTP clients. */
@Singleton
public class Clients {
  private final String url = ConfigProvider.getConfig().getValue("wire", String.class);
  private final Map<String, Client> declared = new TreeMap<>();

  /** Posts to a path. */
  @RegisterRestClient(configKey = "rates")
  public interface Rates {
    @POST
    @Path("/{path}")
    void post(@PathParam("path") String path, String body);
  }

  /** Does the same with a filter of its own. */
  @RegisterRestClient(configKey = "rates")
  @RegisterProvider(Customizer.class)
  public interface Customized {
    @POST
    @Path("/{path}")
    void post(@PathParam("path") String path, String body);
  }

  /** Adds a header. */
  public static class Customizer implements ClientRequestFilter {
    @Override
    public void filter(ClientRequestContext request) {
      request.getHeaders().add("Customized", "yes");
    }
  }

  private record Token(String value) implements ClientRequestFilter {
    @Override
    public void filter(ClientRequestContext request) {
      request.getHeaders().add("Authorization", "Bearer " + value);
    }
  }

  @Produces
  @Singleton
  @Named("spied")
  Client spied() {
    return declared.computeIfAbsent("spied", name -> spy(ClientBuilder.newClient()));
  }

  @Produces
  @Singleton
  @Named("mocked")
  Client mocked() {
    return declared.computeIfAbsent("mocked", name -> mock(Client.class));
  }

  /** Returns whether injection gives the declared objects, and nothing has called the mock. */
  boolean areBeansIntact() {
    return bean("spied") == spied()
        && bean("mocked") == mocked()
        && mockingDetails(mocked()).getInvocations().isEmpty();
  }

  private static Client bean(String name) {
    return Arc.container().<Client>instance(name).get();
  }

  void call() {
    Arc.container().instance(Rates.class, RestClient.LITERAL).get().post("declared", "tea");
    Arc.container().instance(Customized.class, RestClient.LITERAL).get().post("customized", "tea");

    QuarkusRestClientBuilder typed = QuarkusRestClientBuilder.newBuilder().baseUri(URI.create(url));
    Rates weather = typed.build(Rates.class);
    Rates bank = typed.register(new Token("bank")).build(Rates.class);
    weather.post("weather", "tea");
    bank.post("bank", "tea");

    ClientBuilder shared = ClientBuilder.newBuilder();
    try (Client first = shared.build();
        Client cloned = ClientBuilder.newClient(first.getConfiguration());
        Client second = shared.register(new Token("second")).build()) {
      post(first, "first");
      post(cloned.register(new Token("cloned")), "cloned");
      post(second, "second");
      post(first, "first");
    }
    post(bean("spied"), "spied");
  }

  private void post(Client client, String path) {
    client.target(url).path(path).request().post(Entity.text("tea")).close();
  }
}
