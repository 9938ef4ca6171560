package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.shop.Fixture;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Tests the starter with an application's own {@link EnvironmentPostProcessor}. */
class PostProcessorIT extends Fixture {
  @Test
  void aLatePostProcessorSuppliesConnectionSettingsAndSeesMustersValues() throws Exception {
    operator.put("shop.yml", "late.lanes: 2");
    TillProperties till =
        start(Till.application(), "muster.url=${late.url}", "late.server=" + NODE.uri())
            .getBean(TillProperties.class);
    assertThat(till.getLanes()).isEqualTo(2);
    publish("late.lanes: 3", "applied");
    assertThat(till.getLanes()).isEqualTo(3);
  }

  /** Derives values after all config files have been loaded, if {@code late.server} is set. */
  static class Late implements EnvironmentPostProcessor {
    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      String server = environment.getProperty("late.server");
      if (server != null) {
        Map<String, Object> values =
            Map.of("late.url", server, "till.lanes", environment.getProperty("late.lanes", "1"));
        environment.getPropertySources().addLast(new MapPropertySource("late", values));
      }
    }
  }
}
