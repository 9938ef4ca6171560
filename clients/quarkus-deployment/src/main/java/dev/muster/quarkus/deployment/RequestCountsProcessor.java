package dev.muster.quarkus.deployment;

import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.arc.deployment.UnremovableBeanBuildItem;
import io.quarkus.bootstrap.classloading.QuarkusClassLoader;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import org.jboss.jandex.DotName;

/** Lets the extension count requests without depending on the HTTP and gRPC extensions. */
class RequestCountsProcessor {
  /** The router is looked up, because injecting it would break applications that have none. */
  @BuildStep
  UnremovableBeanBuildItem router() {
    return UnremovableBeanBuildItem.beanTypes(DotName.createSimple("io.vertx.ext.web.Router"));
  }

  @BuildStep
  void grpcInterceptors(BuildProducer<AdditionalBeanBuildItem> beans) {
    if (QuarkusClassLoader.isClassPresentAtRuntime("io.quarkus.grpc.runtime.GrpcContainer")) {
      beans.produce(
          AdditionalBeanBuildItem.unremovableOf(
              "dev.muster.quarkus.internal.counting.CountingInterceptor"));
      beans.produce(
          AdditionalBeanBuildItem.unremovableOf(
              "dev.muster.quarkus.internal.counting.GrpcClientCalls"));
    }
  }
}
