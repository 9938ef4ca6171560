package dev.muster.protocol.eureka;

import java.util.Arrays;
import java.util.Optional;

/** An instance's status in Eureka's terms. Registry hash codes rely on the alphabetical order. */
enum Status {
  DOWN,
  OUT_OF_SERVICE,
  STARTING,
  UNKNOWN,
  UP;

  static Optional<Status> find(String name) {
    return Arrays.stream(values()).filter(status -> status.name().equalsIgnoreCase(name)).findAny();
  }
}
