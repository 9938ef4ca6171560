package dev.muster.compat.eureka;

import java.util.Arrays;
import java.util.Optional;

/** An instance's status in Eureka's terms. Registry hash codes rely on the alphabetical order. */
public enum EurekaStatus {
  DOWN,
  OUT_OF_SERVICE,
  STARTING,
  UNKNOWN,
  UP;

  public static Optional<EurekaStatus> find(String name) {
    return Arrays.stream(values()).filter(status -> status.name().equalsIgnoreCase(name)).findAny();
  }
}
