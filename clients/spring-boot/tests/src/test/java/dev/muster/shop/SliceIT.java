package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.springframework.boot.test.autoconfigure.web.servlet.WebMvcTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.web.servlet.MockMvc;

/** Tests what an application's existing test slice does without a server. */
class SliceIT {
  @WebMvcTest
  @ContextConfiguration(classes = Empty.class)
  static class Existing {}

  @TestPropertySource(properties = "muster.enabled=false")
  static class Disabled extends Existing {}

  static class Empty {}

  @Test
  void aSliceNamesTheSettingWithWhichItPasses() {
    assertThatThrownBy(() -> contextOf(Existing.class))
        .rootCause()
        .hasMessageContaining("muster.enabled=false");
    try (var context = contextOf(Disabled.class)) {
      assertThat(context.getBeansOfType(MockMvc.class)).hasSize(1);
    }
  }

  private static ConfigurableApplicationContext contextOf(Class<?> test) {
    return (ConfigurableApplicationContext)
        new TestContextManager(test).getTestContext().getApplicationContext();
  }
}
