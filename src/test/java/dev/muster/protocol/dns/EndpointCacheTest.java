package dev.muster.protocol.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.service.discovery.ServiceView;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EndpointCacheTest {
  private final DnsFixture fixture = new DnsFixture();
  private final EndpointCache<String> cache = new EndpointCache<>(service -> 0);
  private int decodings;
  private int preparations;

  @BeforeEach
  void register() {
    for (int i = 0; i <= DnsLimits.SAMPLE_MIN; i++) {
      fixture.put("cart", "c" + i, DnsFixture.at("10.0.0." + i, 80));
    }
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private void ask(Object question) {
    ServiceView service = fixture.catalog.snapshot().service(DnsFixture.NAMESPACE, "cart");
    cache.answer(
        service,
        () -> {
          decodings++;
          return List.copyOf(service.ids());
        },
        question,
        endpoints -> {
          preparations++;
          return (name, max) -> MusterZone.LookupResult.NO_DATA;
        });
  }

  @Test
  void preparesEachAnswerOncePerRevisionOfItsService() {
    Stream.of("A", "SRV", "A", "SRV").forEach(this::ask);
    fixture.put("other", "o", DnsFixture.at("10.0.1.1", 80));
    ask("A");
    assertEquals(List.of(1, 2), List.of(decodings, preparations));

    fixture.drain("cart", "c0");
    Stream.of("A", "A").forEach(this::ask);
    assertEquals(List.of(2, 3), List.of(decodings, preparations));
  }

  @Test
  void limitsTheAnswersOfAService() {
    for (int round = 0; round < 2; round++) {
      IntStream.rangeClosed(0, EndpointCache.ANSWERS_PER_SERVICE_MAX).forEach(this::ask);
    }
    assertEquals(EndpointCache.ANSWERS_PER_SERVICE_MAX + 2, preparations);
  }
}
