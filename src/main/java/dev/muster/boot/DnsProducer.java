package dev.muster.boot;

import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.dns.DnsListener;
import dev.muster.protocol.dns.DnsServer;
import dev.muster.protocol.dns.DnsSettings;
import dev.muster.service.discovery.PublicCatalog;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.SubscriptionRegistry;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Creates and starts the DNS server, if it is enabled. */
class DnsProducer {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final long LISTEN_SECONDS = 10;

  /** The server and its settings. Both are null if DNS is disabled. */
  record OptionalDnsServer(@Nullable DnsServer server, @Nullable DnsSettings settings) {}

  @Produces
  @Singleton
  OptionalDnsServer dns(
      DnsConfig dns,
      ConsulConfig consul,
      Vertx vertx,
      ReplicatedStore store,
      BlockingQueries queries,
      SubscriptionRegistry readers,
      MeterRegistry registry) {

    if (!dns.enabled()) {
      return new OptionalDnsServer(null, null);
    }
    try {
      DnsSettings settings =
          DnsSettings.of(
                  dns.address(),
                  dns.port(),
                  dns.domain(),
                  (int) Math.min(dns.ttl().toSeconds(), Integer.MAX_VALUE),
                  dns.udpPayloadMax())
              .withTxtRecords(dns.txtRecords());
      if (consul.enabled()) {
        settings = settings.withConsul(dns.consulDomain(), consul.namespace(), consul.datacenter());
      }
      return new OptionalDnsServer(
          new DnsServer(
              vertx,
              new PublicCatalog(store, queries, readers),
              settings,
              () -> ThreadLocalRandom.current().nextDouble(),
              new DnsMetrics(registry)),
          settings);
    } catch (IllegalArgumentException invalid) {
      throw StartFailures.invalidConfiguration(invalid);
    }
  }

  void start(@Observes StartupEvent event, OptionalDnsServer dns) throws InterruptedException {
    DnsServer server = dns.server;
    DnsSettings settings = dns.settings;
    if (server == null || settings == null) {
      return;
    }
    FreePorts.checkAddress(settings.address(), "muster.dns.address");
    String endpoint = settings.address() + " port " + settings.port();
    try {
      Integer port =
          server
              .listen()
              .toCompletionStage()
              .toCompletableFuture()
              .get(LISTEN_SECONDS, TimeUnit.SECONDS);
      LOG.infof("Serving DNS for %s at %s port %d", settings.domain(), settings.address(), port);
    } catch (ExecutionException | TimeoutException failure) {
      throw new CannotStartException(
          "Cannot listen for DNS on %s: %s. Check muster.dns.address and muster.dns.port."
              .formatted(
                  endpoint,
                  StartFailures.oneLine(failure.getCause() == null ? failure : failure.getCause())),
          failure);
    }
  }

  void close(@Disposes OptionalDnsServer dns) {
    if (dns.server != null) {
      dns.server.close();
    }
  }

  /** Counts queries. Names and client addresses are not tags, because they are unbounded. */
  private static final class DnsMetrics implements DnsListener {
    private record Key(String transport, String type, String rcode) {}

    private final MeterRegistry registry;
    private final Map<Key, Counter> queries = new ConcurrentHashMap<>();

    DnsMetrics(MeterRegistry registry) {
      this.registry = registry;
      // An alert sees the first increase only of a series that existed before.
      counter(new Key("udp", "none", "DROPPED"));
    }

    @Override
    public void onResponse(String transport, String type, String rcode) {
      queries.computeIfAbsent(new Key(transport, type, rcode), this::counter).increment();
    }

    @Override
    public void onDrop(String transport) {
      onResponse(transport, "none", "DROPPED");
    }

    private Counter counter(Key key) {
      return Counter.builder("muster.dns.queries")
          .description("DNS queries by transport, type and response code")
          .tag("transport", key.transport)
          .tag("type", key.type)
          .tag("rcode", key.rcode)
          .register(registry);
    }
  }
}
