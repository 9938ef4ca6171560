package dev.muster;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.muster.access.Authority;
import dev.muster.access.RateLimiter;
import dev.muster.audit.Journal;
import dev.muster.config.secret.Secrets;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.core.Tree;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.RetryLoop;
import dev.muster.ledger.Steps;
import dev.muster.service.discovery.PublicCatalog;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Enforces the direction of dependencies. */
class ArchitectureTest {
  /** Each package, followed by the others that it may use. */
  private static final Map<String, Set<String>> ARROWS =
      """
      core
      memory
      selector
      codec core
      namespace core
      format memory
      watch core memory
      ledger core watch
      raft codec core ledger memory watch
      duty core ledger watch
      session core duty ledger
      audit core duty ledger
      subscriber core ledger memory
      tree core ledger
      access audit core ledger memory namespace
      config audit core duty format ledger memory namespace selector watch
      coordination core duty ledger namespace session watch
      discovery core duty ledger namespace selector session watch
      backup codec config core namespace raft
      probe core discovery
      observe core discovery ledger
      service access audit backup codec config coordination core discovery duty format ledger \
      memory namespace selector session subscriber tree watch
      protocol access audit backup codec config coordination core discovery format ledger memory \
      namespace selector service session subscriber tree watch
      migration backup core service
      cli backup core migration
      boot access audit backup cli codec config coordination core discovery duty ledger memory \
      observe probe protocol raft service session subscriber tree
      """
          .lines()
          .map(line -> List.of(line.split(" ")))
          .collect(Collectors.toMap(names -> names.get(0), Set::copyOf));

  /** What this build compiled, tests and libraries left out. */
  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .importUrl(State.class.getProtectionDomain().getCodeSource().getLocation());

  static Stream<String> packages() {
    return ARROWS.keySet().stream().sorted();
  }

  @ParameterizedTest
  @MethodSource("packages")
  void importsOnlyWhatItMay(String name) {
    String[] allowed =
        Stream.concat(Stream.of(name), ARROWS.get(name).stream())
            .map(ArchitectureTest::in)
            .toArray(String[]::new);
    noClasses()
        .that()
        .resideInAPackage(in(name))
        .should()
        .dependOnClassesThat(resideInAPackage("dev.muster..").and(not(resideInAnyPackage(allowed))))
        .allowEmptyShould(true)
        .check(MAIN);
  }

  @Test
  void everyPackageHasItsArrows() {
    Set<String> unknown = new TreeSet<>();
    MAIN.stream()
        .map(type -> type.getPackageName())
        .filter(name -> name.startsWith("dev.muster."))
        .map(name -> name.substring("dev.muster.".length()).replaceAll("\\..*", ""))
        .forEach(unknown::add);
    unknown.removeAll(ARROWS.keySet());
    assertEquals(Set.of(), unknown, "name what they may import in ARROWS");
  }

  @Test
  void noCycles() {
    slices()
        .matching("dev.muster.(*)..")
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(true)
        .check(MAIN);
  }

  @Test
  void adaptersShareOnlyTheHttpPackage() {
    slices()
        .matching("dev.muster.protocol.(*)..")
        .should()
        .notDependOnEachOther()
        .ignoreDependency(DescribedPredicate.alwaysTrue(), resideInAPackage(in("protocol.http")))
        .check(MAIN);
  }

  @Test
  void adaptersDoNotTouchStateOrPolicy() {
    noClasses()
        .that()
        .resideInAPackage(in("protocol"))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "hold state or policy",
                type ->
                    Stream.of(
                            State.class,
                            Tree.class,
                            Node.class,
                            Ledger.class,
                            Authority.class,
                            RateLimiter.class,
                            Journal.class,
                            Secrets.class)
                        .anyMatch(type::isEquivalentTo)))
        .check(MAIN);
  }

  @Test
  void adaptersHoldNoDomainObjectThatCanWrite() {
    noFields()
        .that()
        .areDeclaredInClassesThat()
        .resideInAPackage(in("protocol"))
        .should()
        .haveRawType(
            DescribedPredicate.<JavaClass>describe(
                "a domain class with access to the store",
                type ->
                    !resideInAPackage(in("service")).test(type)
                        && type.getFields().stream()
                            .map(JavaField::getRawType)
                            .anyMatch(
                                field ->
                                    field.isEquivalentTo(Ledger.class)
                                        || field.isEquivalentTo(RetryLoop.class)
                                        || field.isEquivalentTo(Steps.class))))
        .check(MAIN);
  }

  /** DNS has no credentials, so its catalog checks none. */
  @Test
  void onlyDnsReadsWithoutAuthorization() {
    noClasses()
        .that()
        .resideInAPackage(in("protocol"))
        .and()
        .resideOutsideOfPackage(in("protocol.dns"))
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(PublicCatalog.class)
        .check(MAIN);
  }

  @Test
  void servicesKnowNoWireProtocol() {
    noClasses()
        .that()
        .resideInAPackage(in("service"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "jakarta.ws.rs..",
            "io.vertx.ext.web..",
            "io.vertx.core.http..",
            "org.apache.jute..",
            "org.apache.zookeeper..",
            "org.xbill..")
        .check(MAIN);
  }

  @Test
  void onlyRaftKnowsJGroups() {
    noClasses()
        .that()
        .resideOutsideOfPackages(in("raft"), "org.jgroups.protocols.raft..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.jgroups..")
        .check(MAIN);
  }

  /** Our parts that must sit in JGroups' package know of us only what they drive. */
  @Test
  void thePartsInsideJGroupsKnowOnlyRaft() {
    noClasses()
        .that()
        .resideInAPackage("org.jgroups..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("dev.muster..").and(not(resideInAPackage(in("raft")))))
        .allowEmptyShould(true)
        .check(MAIN);
  }

  @Test
  void coreIsJavaAndPersistentCollections() {
    classes()
        .that()
        .resideInAPackage(in("core"))
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            in("core"),
            "java.lang..",
            "java.util",
            "java.util.function",
            "java.util.stream",
            "java.util.zip",
            "java.nio.charset",
            "org.pcollections",
            "org.jspecify.annotations")
        .check(MAIN);
  }

  /** What two replicas, or two runs, would answer differently. */
  @Test
  void coreHasNoClockNoChanceNoLocaleAndNoUnorderedCollection() {
    noClasses()
        .that()
        .resideInAPackage(in("core"))
        .should()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "identityHashCode", Object.class)
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(Locale.class, "getDefault")
        .orShould()
        .callMethod(String.class, "format", String.class, Object[].class)
        .orShould()
        .callMethod(String.class, "formatted", Object[].class)
        .orShould()
        .callMethod(String.class, "toLowerCase")
        .orShould()
        .callMethod(String.class, "toUpperCase")
        .orShould()
        .callMethodWhere(
            // their order is another one in each process
            targetOwner(Set.class, Map.class).and(target(nameMatching("of|ofEntries|copyOf"))))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(
            HashMap.class,
            HashSet.class,
            IdentityHashMap.class,
            Random.class,
            UUID.class,
            Date.class,
            Thread.class)
        .check(MAIN);
  }

  private static DescribedPredicate<JavaMethodCall> targetOwner(Class<?>... owners) {
    return DescribedPredicate.describe(
        "owned by " + Arrays.toString(owners),
        call ->
            Arrays.stream(owners).anyMatch(owner -> call.getTargetOwner().isEquivalentTo(owner)));
  }

  private static String in(String name) {
    return "dev.muster." + name + "..";
  }
}
