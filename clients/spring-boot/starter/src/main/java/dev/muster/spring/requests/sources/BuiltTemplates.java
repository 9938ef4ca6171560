package dev.muster.spring.requests.sources;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Adds a customizer to Spring Boot's {@code RestTemplateBuilder}, whose templates are often no
 * beans. As a bean, the customizer would make the injection of the application's own ambiguous.
 */
final class BuiltTemplates implements BeanPostProcessor {
  static final String BOOT3_CONFIGURER =
      "org.springframework.boot.autoconfigure.web.client.RestTemplateBuilderConfigurer";
  static final String BOOT4_CONFIGURER =
      "org.springframework.boot.restclient.autoconfigure.RestTemplateBuilderConfigurer";
  private static final String FIELD = "restTemplateCustomizers";

  private final String configurer;
  private final Object customizer;

  /** Takes the configurer's class name and a customizer of the same Spring Boot version. */
  BuiltTemplates(String configurer, Object customizer) {
    this.configurer = configurer;
    this.customizer = customizer;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean.getClass().getName().equals(configurer)) {
      DirectFieldAccessor fields = new DirectFieldAccessor(bean);
      if (fields.isReadableProperty(FIELD)
          && fields.getPropertyValue(FIELD) instanceof List<?> present) {
        fields.setPropertyValue(
            FIELD, Stream.concat(present.stream(), Stream.of(customizer)).toList());
      }
    }
    return bean;
  }
}
