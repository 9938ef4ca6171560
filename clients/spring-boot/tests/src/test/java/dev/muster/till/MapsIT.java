package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.shop.Fixture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** Tests beans that are maps, and keys that change only their spelling. */
class MapsIT extends Fixture {
  static class Maps {
    final Map<String, String> shared = new ConcurrentHashMap<>();

    @Bean
    @ConfigurationProperties("flags")
    Map<String, Boolean> flags() {
      return new HashMap<>(Map.of("sale", false));
    }

    @Bean
    @ConfigurationProperties("quotas")
    Map<String, Integer> quotas() {
      return new ConcurrentHashMap<>();
    }

    @Bean
    @ConfigurationProperties("copied")
    Map<String, String> copied() {
      return new ConcurrentHashMap<>();
    }

    @Bean
    @ConfigurationProperties("shared")
    Map<String, String> shared() {
      return shared;
    }
  }

  record Holder(
      @Qualifier("flags") Map<String, Boolean> flags,
      @Qualifier("quotas") Map<String, Integer> quotas) {}

  static class Copier {
    final Map<String, String> copy;

    @Value("${dailyLimit:0}")
    int limit;

    Copier(@Qualifier("copied") Map<String, String> copied) {
      copy = Map.copyOf(copied);
    }
  }

  @Test
  void aMapBeanChangesInPlaceIfThatIsSafe() throws Exception {
    var context = start(Till.application(Maps.class, Holder.class, Copier.class));
    Holder holder = context.getBean(Holder.class);
    publish("{flags.sale: true, quotas: {gold: 2, tin: 1}}", "applied");
    assertThat(holder).isEqualTo(new Holder(Map.of("sale", true), Map.of("gold", 2, "tin", 1)));
    publish("quotas.GOLD: 2", "applied");
    publish("{flags.sale: true, quotas.GOLD: many}", "failed");
    assertThat(holder).isEqualTo(new Holder(Map.of("sale", false), Map.of("GOLD", 2)));

    for (String key : List.of("flags.added", "copied.added", "shared.added")) {
      publish(key + ": true", "needs-restart");
      assertThat(holder.flags()).containsOnlyKeys("sale");
      assertThat(context.getBean(Copier.class).copy).isEmpty();
      assertThat(context.getBean(Maps.class).shared).isEmpty();
      publish("other: 1", "applied");
    }
  }

  @Test
  void aNewSpellingIsAChangeForMapsAndLiteralLookups() throws Exception {
    String yaml =
        "{till.labels.gold: a, copied.tin: b, dailyLimit: 1, spring.task.execution.pool.coreSize: 2}";
    operator.put("shop.yml", yaml);
    TillProperties till =
        start(Till.application(Maps.class, Copier.class)).getBean(TillProperties.class);
    publish(yaml.replace("gold", "GOLD"), "applied");
    assertThat(till.getLabels()).isEqualTo(Map.of("GOLD", "a"));
    publish(yaml.replace("tin", "TIN"), "needs-restart");
    publish(yaml.replace("coreSize", "core-size"), "applied");
    publish(yaml.replace("dailyLimit", "daily-limit"), "needs-restart");
  }
}
