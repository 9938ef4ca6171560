package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.smallrye.config.ConfigMapping;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnknownVariablesTest {
  @ParameterizedTest
  @CsvSource({
    "MUSTER_CLUSTER_MEMBER, MUSTER_CLUSTER_MEMBERS, true",
    "MUSTER_CLUSTR_MEMBERS, MUSTER_CLUSTER_MEMBERS, true",
    "MUSTER_CLUSTER_TLS_CERTIFICAT, MUSTER_CLUSTER_TLS_CERTIFICATE, true",
    "MUSTER_DATA_DIRS, MUSTER_DATA_DIR, false",
    "MUSTER_EUREKA_ENABLE, MUSTER_EUREKA_ENABLED, false"
  })
  void namesTheNearestSetting(String name, String nearest, boolean concernsCluster) {
    var found = UnknownVariables.find(Map.of(name, "x"));
    assertEquals(List.of(new UnknownVariables.Unknown(name, nearest)), found);
    assertEquals(concernsCluster, found.get(0).concernsCluster());
  }

  @ParameterizedTest
  @CsvSource({
    "MUSTER_CLUSTER_MEMBERS, x",
    "muster.cluster.bind-address, x",
    "MUSTER_CHECKS_ALLOW, x",
    "MUSTER_CHECKS_ALLOW_0_, x",
    "MUSTER_SPRING_OVERRIDES_REGION, x",
    "MUSTER_TOKEN, x",
    "MUSTER_SERVICE_HOST, 10.0.0.1",
    "MUSTER_CLUSTER_SERVICE_PORT_RAFT, 7800",
    "MUSTER_CLUSTER_PORT, tcp://10.0.0.1:7800",
    "MUSTER_PORT_8080_TCP_PROTO, tcp",
    "PATH, /bin"
  })
  void acceptsSettingsAndOtherProgramsVariables(String name, String value) {
    assertEquals(List.of(), UnknownVariables.find(Map.of(name, value)));
  }

  @Test
  @Tag("extended")
  void knowsEveryMapping() {
    Set<Class<?>> mappings =
        new ClassFileImporter()
                .importUrl(MusterConfig.class.getProtectionDomain().getCodeSource().getLocation())
                .stream()
                .filter(type -> type.isAnnotatedWith(ConfigMapping.class))
                .map(JavaClass::reflect)
                .collect(Collectors.toSet());
    assertEquals(mappings, Set.copyOf(UnknownVariables.MAPPINGS));
  }
}
