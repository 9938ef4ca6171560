package dev.muster.quarkus.deployment;

import dev.muster.client.Muster;
import dev.muster.quarkus.Connection;
import io.quarkus.bootstrap.classloading.QuarkusClassLoader;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.ExtensionSslNativeSupportBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.RuntimeInitializedClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.RuntimeInitializedPackageBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ServiceProviderBuildItem;
import java.util.List;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.jandex.AnnotationInstance;
import org.jboss.jandex.AnnotationTarget;
import org.jboss.jandex.ClassInfo;

/** Describes the extension to the native image builder. */
class NativeImageProcessor {
  /** The services that are loaded at run time. Quarkus loads the config SPIs during the build. */
  static final List<String> SERVICES =
      List.of(
          "io.smallrye.stork.spi.config.ConfigProvider",
          "io.smallrye.stork.spi.internal.LoadBalancerLoader",
          "io.smallrye.stork.spi.internal.ServiceDiscoveryLoader",
          "io.smallrye.stork.spi.internal.ServiceRegistrarLoader",
          "org.eclipse.microprofile.rest.client.spi.RestClientListener");

  @BuildStep
  ExtensionSslNativeSupportBuildItem https() {
    return new ExtensionSslNativeSupportBuildItem(MusterProcessor.FEATURE);
  }

  @BuildStep
  List<ServiceProviderBuildItem> serviceProviders() {
    return SERVICES.stream()
        .filter(QuarkusClassLoader::isClassPresentAtRuntime)
        .map(ServiceProviderBuildItem::allProvidersFromClassPath)
        .toList();
  }

  /** The client is written for a JVM, so none of its static state belongs in the image. */
  @BuildStep
  RuntimeInitializedPackageBuildItem client() {
    return new RuntimeInitializedPackageBuildItem(Muster.class.getPackageName());
  }

  /** These classes create a thread when they are initialized. */
  @BuildStep
  List<RuntimeInitializedClassBuildItem> classesWithThreads() {
    return List.of(
        new RuntimeInitializedClassBuildItem(Connection.class.getName()),
        new RuntimeInitializedClassBuildItem("dev.muster.quarkus.config.MusterConfigSource"));
  }

  /** The config source factory detects Quarkus and ArC by these names. */
  @BuildStep
  ReflectiveClassBuildItem detectedClasses() {
    return ReflectiveClassBuildItem.builder(
            "io.quarkus.runtime.Application",
            "io.quarkus.runner.ApplicationImpl",
            "io.quarkus.arc.Arc")
        .constructors(false)
        .build();
  }

  /** Update validation finds the application's config injection points by reflection. */
  @BuildStep
  ReflectiveClassBuildItem injectionPoints(CombinedIndexBuildItem index) {
    return ReflectiveClassBuildItem.builder(
            Stream.of(ConfigProperty.class, ConfigProperties.class)
                .flatMap(annotation -> index.getIndex().getAnnotations(annotation).stream())
                .map(AnnotationInstance::target)
                .map(target -> declaringClass(target).name().toString())
                .distinct()
                .toArray(String[]::new))
        .constructors()
        .methods()
        .fields()
        .build();
  }

  private static ClassInfo declaringClass(AnnotationTarget target) {
    return switch (target.kind()) {
      case FIELD -> target.asField().declaringClass();
      case METHOD -> target.asMethod().declaringClass();
      case METHOD_PARAMETER -> target.asMethodParameter().method().declaringClass();
      case RECORD_COMPONENT -> target.asRecordComponent().declaringClass();
      default -> target.asClass();
    };
  }
}
