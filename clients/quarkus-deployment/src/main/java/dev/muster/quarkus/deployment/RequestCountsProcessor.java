package dev.muster.quarkus.deployment;

import io.quarkus.arc.deployment.UnremovableBeanBuildItem;
import io.quarkus.deployment.annotations.BuildStep;
import org.jboss.jandex.DotName;

/** Lets the extension count requests without depending on the HTTP extension. */
class RequestCountsProcessor {
  /** The router is looked up, because injecting it would break applications that have none. */
  @BuildStep
  UnremovableBeanBuildItem router() {
    return UnremovableBeanBuildItem.beanTypes(DotName.createSimple("io.vertx.ext.web.Router"));
  }
}
