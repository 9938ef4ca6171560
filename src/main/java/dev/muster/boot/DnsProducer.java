package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.dns.DnsListener;
import dev.muster.protocol.dns.DnsServer;
import dev.muster.protocol.dns.DnsSettings;
import dev.muster.service.discovery.PublicCatalog;
import dev.muster.store.replicated.ReplicatedStore;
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
  record Dns(@Nullable DnsServer server, @Nullable DnsSettings settings) {}

  @Produces
  @Singleton
  Dns dns(
      DnsConfig dns,
      ConsulConfig consul,
      Vertx vertx,
      ReplicatedStore store,
      MeterRegistry registry) {

    if (!dns.enabled()) {
      return new Dns(null, null);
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
      return new Dns(
          new DnsServer(
              vertx,
              new PublicCatalog(store),
              settings,
              () -> ThreadLocalRandom.current().nextDouble(),
              new Meters(registry)),
          settings);
    } catch (IllegalArgumentException wrong) {
      throw StartFailures.wrongConfiguration(wrong);
    }
  }

  void start(@Observes StartupEvent event, Dns dns, Admittance admittance)
      throws InterruptedException {
    DnsServer server = dns.server;
    DnsSettings settings = dns.settings;
    if (server == null || settings == null) {
      return;
    }
    if (settings.txtRecords() && !Exposure.trustsAllAt(settings.address(), admittance)) {
      LOG.warn(
          "The API requires authentication, but DNS TXT records give instance metadata to anyone who can reach the DNS port. Set muster.dns.txt-records=false unless the metadata is public.");
    }
    String where = settings.address() + " port " + settings.port();
    try {
      Integer port =
          server
              .listen()
              .toCompletionStage()
              .toCompletableFuture()
              .get(LISTEN_SECONDS, TimeUnit.SECONDS);
      LOG.infof("Serving DNS for %s at %s port %d", settings.domain(), settings.address(), port);
    } catch (ExecutionException | TimeoutException failed) {
      throw new CannotStartException(
          "Cannot listen for DNS on "
              + where
              + ": "
              + StartFailures.oneLine(failed.getCause() == null ? failed : failed.getCause())
              + ". Check muster.dns.address and muster.dns.port.",
          failed);
    }
  }

  void close(@Disposes Dns dns) {
    if (dns.server != null) {
      dns.server.close();
    }
  }

  /** Counts queries. Names and client addresses are not tags, because they are unbounded. */
  private static final class Meters implements DnsListener {
    private record Key(String transport, String type, String rcode) {}

    private final MeterRegistry registry;
    private final Map<Key, Counter> queries = new ConcurrentHashMap<>();

    Meters(MeterRegistry registry) {
      this.registry = registry;
    }

    @Override
    public void answered(String transport, String type, String rcode) {
      queries.computeIfAbsent(new Key(transport, type, rcode), this::counter).increment();
    }

    @Override
    public void dropped(String transport) {
      answered(transport, "none", "DROPPED");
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
