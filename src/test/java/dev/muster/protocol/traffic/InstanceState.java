package dev.muster.protocol.traffic;

import java.util.function.Consumer;

/** The states of an instance, each with the requests that lead to it. */
@SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
enum InstanceState {
  HEALTHY("Healthy", it -> it.register(1)),
  WARNING("Warning", it -> it.register(1).report("warn")),
  CRITICAL("Critical", it -> it.register(1).report("fail")),
  PROTECTED("Silent and protected", it -> it.register(1).protect()),
  DRAINED("Drained", it -> it.register(1).drain()),
  MAINTENANCE("In maintenance", it -> it.register(1).beginMaintenance()),
  WEIGHT_0("Weight 0", it -> it.register(0)),
  RULE_0("Weight 0 by a rule", it -> it.register(1).weigh(0)),
  RULE_OVER_0("Weight 0, and 5 by a rule", it -> it.register(0).weigh(5)),
  WARNING_0("Weight 0 and warning", it -> it.register(0).report("warn")),
  NACOS_OFFLINE("Offline in Nacos", it -> it.registerInNacos("enabled=false")),
  NACOS_OFFLINE_RULE(
      "Offline in Nacos, and 5 by a rule", it -> it.registerInNacos("enabled=false").weigh(5)),
  NACOS_UNHEALTHY("Unhealthy in Nacos", it -> it.registerInNacos("healthy=false")),
  NACOS_UNHEALTHY_RULE(
      "Unhealthy in Nacos, and 5 by a rule", it -> it.registerInNacos("healthy=false").weigh(5)),
  EUREKA_OFFLINE("`OUT_OF_SERVICE` in Eureka", it -> it.registerInEureka("UP").takeOutInEureka()),
  EUREKA_DOWN("`DOWN` in Eureka", it -> it.registerInEureka("DOWN"));

  final String label;
  final Consumer<Subject> reach;

  InstanceState(String label, Consumer<Subject> reach) {
    this.label = label;
    this.reach = reach;
  }
}
