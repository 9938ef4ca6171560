package dev.muster.quarkus.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import java.io.File;
import java.util.HashSet;
import java.util.Set;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.jandex.Index;
import org.junit.jupiter.api.Test;

class NativeImageProcessorTest {
  private final NativeImageProcessor processor = new NativeImageProcessor();

  static class ByField {
    @ConfigProperty int size;
  }

  record ByConstructor(@ConfigProperty int size) {}

  static class Unrelated {}

  @Test
  void registersClassesWithInjectionPoints() throws Exception {
    Index index = Index.of(ByField.class, ByConstructor.class, Unrelated.class);
    var item = processor.injectionPoints(new CombinedIndexBuildItem(index, index));
    assertEquals(
        Set.of(ByField.class.getName(), ByConstructor.class.getName()),
        Set.copyOf(item.getClassNames()));
    assertTrue(item.isFields() && item.isMethods() && item.isConstructors());
  }

  @Test
  void coversEveryServiceOfTheRuntimeModule() {
    Set<String> services =
        new HashSet<>(Set.of(new File("../quarkus/src/main/resources/META-INF/services").list()));
    services.removeIf(name -> name.startsWith("io.smallrye.config."));
    assertEquals(services, Set.copyOf(NativeImageProcessor.SERVICES));
  }

  @Test
  void namesExistingClasses() {
    for (var item : processor.classesWithThreads()) {
      String file = "/" + item.getClassName().replace('.', '/') + ".class";
      assertNotNull(NativeImageProcessor.class.getResource(file), file);
    }
  }
}
