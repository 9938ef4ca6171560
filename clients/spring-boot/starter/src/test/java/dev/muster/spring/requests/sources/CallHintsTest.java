package dev.muster.spring.requests.sources;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import feign.Feign;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.web.client.RestTemplateBuilderConfigurer;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Checks that a native image permits the reflection with which calls are counted. */
class CallHintsTest {
  private final RuntimeHints hints = new RuntimeHints();

  CallHintsTest() {
    for (var type : SourcesConfiguration.class.getAnnotation(ImportRuntimeHints.class).value()) {
      BeanUtils.instantiateClass(type).registerHints(hints, getClass().getClassLoader());
    }
  }

  @Test
  void feignCanApplyTheCapability() {
    for (Method method : FeignCalls.class.getMethods()) {
      if (method.getName().equals("enrich")) {
        assertTrue(reflection().onMethod(method).invoke().test(hints), method::toString);
      }
    }
    ReflectionUtils.doWithFields(Feign.Builder.class, this::assertAccessible);
  }

  @Test
  void clientsCanGetARegistry() {
    for (Object client :
        List.of(
            new RestTemplate(),
            RestClient.builder(),
            RestClient.create(),
            WebClient.builder(),
            WebClient.create())) {
      assertAccessible(ReflectionUtils.findField(client.getClass(), "observationRegistry"));
    }
    assertAccessible(
        ReflectionUtils.findField(RestTemplateBuilderConfigurer.class, "restTemplateCustomizers"));
  }

  private void assertAccessible(Field field) {
    assertTrue(reflection().onField(field).test(hints), field::toString);
  }
}
