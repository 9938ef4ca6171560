package dev.muster.protocol.eureka;

import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.service.discovery.InstanceView;

/** Shows tests of other packages the status that Eureka's clients get. */
public final class EurekaStatuses {
  private EurekaStatuses() {}

  public static EurekaStatus of(String service, InstanceView view) {
    return ListedInstance.of(service, view).status();
  }
}
