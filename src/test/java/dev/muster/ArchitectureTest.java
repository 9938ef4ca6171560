package dev.muster;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static dev.muster.ImportedClasses.MAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.PackageMatcher;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.role.Authorizer;
import dev.muster.audit.AuditLog;
import dev.muster.concurrent.Scheduler;
import dev.muster.config.application.process.ProcessReaper;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.file.Platform;
import dev.muster.service.discovery.PublicCatalog;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.core.Tree;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.RetryLoop;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.signal.CountJudge;
import dev.muster.supervision.controller.signal.CountRound;
import dev.muster.supervision.controller.signal.Signal;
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
import java.util.Timer;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the direction of dependencies, and what each layer may do. */
@Tag("gate")
class ArchitectureTest {
  /**
   * Each package, followed by the others that it may use. Every package may use {@code error},
   * {@code concurrent} and {@code file}.
   */
  private static final Map<String, Set<String>> DEPENDENCIES =
      """
      error
      concurrent
      file
      version
      certificate
      store.core
      store.hash
      store.memory
      store.codec store.core store.hash version
      store.namespace store.core
      store.watch store.core store.memory store.namespace
      store.replicated store.core store.watch
      store.raft certificate store.codec store.core store.memory store.replicated store.watch
      store.leader store.core store.replicated
      store.session store.core store.leader store.replicated
      store.tree store.core store.replicated
      format store.memory
      outbound format.selector store.memory
      outbox store.core store.namespace
      audit store.core store.hash store.leader store.replicated
      subscription access.permission store.core store.hash store.memory store.replicated
      access certificate audit store.core store.hash store.memory store.namespace store.replicated
      config certificate access audit format outbox subscription store.core store.hash store.leader store.memory store.namespace \
      store.replicated store.watch
      supervision audit config format outbox store.core store.leader store.memory store.namespace \
      store.replicated
      coordination store.core store.leader store.namespace store.replicated store.session \
      store.watch
      discovery certificate config.secret format.selector outbound outbox store.core store.leader store.memory store.namespace \
      store.replicated store.session store.watch
      backup config outbox store.codec store.core store.hash store.namespace store.raft store.replicated version
      service certificate access audit backup config coordination discovery format subscription supervision store.codec \
      store.core store.hash store.memory store.namespace store.replicated store.session \
      store.tree store.watch
      compat access audit config coordination discovery format service subscription store.core \
      store.leader store.memory store.namespace store.replicated store.session store.tree \
      store.watch
      bridge certificate access audit compat config discovery format outbound outbox service subscription \
      store.core store.hash store.leader store.memory store.namespace store.replicated \
      store.session
      gitsource certificate access audit config format outbound outbox service store.core store.hash \
      store.leader store.memory store.namespace store.replicated
      webhook config discovery outbound outbox service store.core store.leader store.namespace \
      store.replicated
      upgrade bridge config discovery format gitsource store.core store.leader store.namespace \
      store.replicated supervision
      protocol access audit backup bridge compat config coordination discovery format gitsource \
      service subscription supervision webhook store.core store.memory store.namespace \
      store.replicated store.session store.watch version
      migration backup compat outbound store.core
      setup certificate access.token config.secret
      cli certificate backup client config.effective config.harm config.transfer config.validation discovery format migration setup store.core
      boot certificate access audit backup bridge cli compat config coordination discovery gitsource outbound \
      outbox protocol service store subscription supervision upgrade webhook
      """
          .lines()
          .map(line -> List.of(line.split(" ")))
          .collect(Collectors.toMap(names -> names.get(0), Set::copyOf));

  /** The service layer, and the {@code service} subpackage of each add-on. */
  private static final DescribedPredicate<JavaClass> SERVICES =
      resideInAPackage("dev.muster..service..");

  /** What adapters call. The classes in {@code compat} apply policy themselves. */
  private static final DescribedPredicate<JavaClass> ENTRY_POINTS =
      SERVICES.or(resideInAPackage(in("compat")));

  @Nested
  class WritePath extends WritePathRules {}

  static Stream<String> packages() {
    return DEPENDENCIES.keySet().stream().sorted();
  }

  @ParameterizedTest
  @MethodSource("packages")
  void usesOnlyAllowedPackages(String name) {
    String[] allowed =
        Stream.concat(Stream.of("error", "concurrent", "file"), DEPENDENCIES.get(name).stream())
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

  @ParameterizedTest
  @MethodSource("packages")
  void usesEveryAllowedPackage(String name) {
    Set<JavaClass> used =
        MAIN.that(resideInAPackage(in(name))).stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(Dependency::getTargetClass)
            .collect(Collectors.toSet());
    List<String> unused =
        DEPENDENCIES.get(name).stream()
            .filter(other ->
                !other.equals(name) && used.stream().noneMatch(resideInAPackage(in(other))))
            .toList();
    assertEquals(List.of(), unused, "Remove these from the dependencies of " + name);
  }

  @Test
  void everyPackageDeclaresItsDependencies() {
    classes()
        .that()
        .resideInAPackage("dev.muster.*..")
        .should()
        .resideInAnyPackage(packages().map(ArchitectureTest::in).toArray(String[]::new))
        .check(MAIN);
  }

  @Test
  void onlyTheStateMachineAndTheUpgradeKnowAReleasedFeature() {
    Set<String> released = Feature.RELEASED.stream().map(Feature::name).collect(Collectors.toSet());
    noClasses()
        .that()
        .resideOutsideOfPackages(in("store.core"), in("store.codec"), in("upgrade"))
        .should()
        .accessFieldWhere(
            DescribedPredicate.describe(
                "a released feature",
                access ->
                    access.getTargetOwner().isEquivalentTo(Feature.class)
                        && released.contains(access.getName())))
        .check(MAIN);
  }

  /** A method that decodes an item's bytes by itself ignores their charset. */
  @Test
  void onlyContentDecodesAnItem() {
    List<String> decoders =
        MAIN.get(Content.class).getMethod("data").getCallsOfSelf().stream()
            .map(JavaMethodCall::getOrigin)
            .filter(
                method -> method.getCallsFromSelf().stream().anyMatch(ArchitectureTest::decodes))
            .map(method -> method.getFullName())
            .toList();
    assertEquals(List.of(), decoders);
  }

  private static boolean decodes(JavaAccess<?> call) {
    return call.getTarget()
        .getFullName()
        .matches(
            ".*(Bytes\\.utf8\\(\\)|String\\.<init>\\(\\[B.*|Charset\\.(newDecoder|decode)\\(.*)");
  }

  /** The exception: a bridge reads other products' registries, so it needs their data models. */
  @ParameterizedTest
  @ValueSource(strings = {"bridge", "compat", "gitsource", "webhook"})
  void onlyTheTopLayerUsesAnAddOn(String addOn) {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            in(addOn), in("boot"), in("cli"), in("migration"), in("protocol"), in("upgrade"))
        .and(
            addOn.equals("compat")
                ? not(resideInAPackage(in("bridge")))
                : DescribedPredicate.alwaysTrue())
        .should()
        .dependOnClassesThat()
        .resideInAPackage(in(addOn))
        .check(MAIN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dev.muster.(*)..", "dev.muster.(**)"})
  void packagesAndSubpackagesHaveNoCycles(String pattern) {
    slices().assignedFrom(new PackageSlices(pattern)).should().beFreeOfCycles().check(MAIN);
  }

  /**
   * Assigns the same slices as {@code slices().matching(pattern)}, which compiles the pattern again
   * for each dependency.
   */
  private static final class PackageSlices implements SliceAssignment {
    private final PackageMatcher matcher;
    private final Map<String, SliceIdentifier> byPackage = new HashMap<>();

    PackageSlices(String pattern) {
      matcher = PackageMatcher.of(pattern);
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return byPackage.computeIfAbsent(
          type.getPackageName(),
          name ->
              matcher
                  .match(name)
                  .map(PackageMatcher.TO_GROUPS)
                  .map(SliceIdentifier::of)
                  .orElseGet(SliceIdentifier::ignore));
    }

    @Override
    public String getDescription() {
      return matcher.toString();
    }
  }

  /** Whoever maintains items, long polls or discovery can skip this layer. */
  @Test
  void onlyServicesAndEntryPointsUseSupervision() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            in("supervision"), in("service"), in("protocol"), in("boot"), in("upgrade"))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(in("supervision"))
        .check(MAIN);
  }

  @Test
  void applicationsKnowNeitherChangesNorLabels() {
    noClasses()
        .that()
        .resideInAPackage(in("config.application"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(in("config.change"), in("config.label"))
        .check(MAIN);
  }

  /** The check must know what a process may read. Nothing else in the domain knows of access. */
  @Test
  void onlyTheCheckUsesAccessInTheConfigurationDomain() {
    noClasses()
        .that()
        .resideInAPackage(in("config"))
        .and()
        .resideOutsideOfPackages(in("config.check"), in("config.rights"))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(in("access"))
        .check(MAIN);
  }

  /** Three classes once worked out what a process runs, and disagreed. */
  @Test
  void trialsAndRestartsSeeProcessesOnlyAsRuns() {
    noClasses()
        .that()
        .resideInAnyPackage(in("supervision.controller"), in("supervision.restarter"))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are delivery records or instances",
                type ->
                    type.getName().startsWith(Deliveries.class.getName() + "$")
                        || type.isEquivalentTo(RegisteredInstance.class)))
        .orShould()
        .callMethodWhere(
            DescribedPredicate.describe(
                "returns instances",
                call ->
                    call.getTargetOwner()
                            .getPackageName()
                            .matches(".*(supervision.run|config.application.process)")
                        && call.getName().matches("instances|instancesOf")))
        .check(MAIN);
  }

  /** The reports' own endpoints list the records, and the reaper frees them. */
  @Test
  void onlyRunsInterpretDeliveryRecords() {
    noClasses()
        .that()
        .resideOutsideOfPackages("..config.delivery..", in("supervision.run"))
        .and()
        .doNotBelongToAnyOf(ProcessReaper.class)
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Deliveries.DeliveryRecord.class)
        .check(MAIN);
  }

  @Test
  void runsAndCountsKnowNoTrial() {
    noClasses()
        .that()
        .resideInAPackage(in("supervision.run"))
        .or()
        .belongToAnyOf(CountRound.class, CountJudge.class)
        .or()
        .areAssignableTo(CountJudge.class)
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Trial.class, Signal.class, Observed.class, CohortFindings.class)
        .check(MAIN);
  }

  /**
   * About twenty places once decided who gets traffic, and disagreed. Only the rule combines its
   * inputs now. The other classes here write an input, or show or copy it as it is.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "InstanceStatus.isDraining      | RegisteredInstances",
        "InstanceStatus.isInMaintenance | RegisteredInstances HostMaintenance",
        "InstanceStatus.isProtected     | LeaseStatusWriter CriticalReaper",
        "InstanceStatus.protectedBy     | LeaseStatusWriter ExpiredLease HealthReports Registration InstanceView"
            + " HealthCheck NodeCheckPropagation",
        "InstanceStatus.health          | LeaseStatusWriter HealthReports Registration CriticalReaper Copies AgentService"
            + " Entry InstanceView HealthCheck ServiceEntry RegisteredInstances LabelledInstances",
        "NacosMetadata.isEnabled        | ServiceSettings NacosInstances",
        "NacosMetadata.isHealthy        | ServiceSettings NacosInstances InstanceWrites",
        "ServiceSettings.weight         | Weights Entry",
        "Instance.weight                | ServiceSettings NacosMetadata InstanceView OverrideService Entry"
            + " ConsulService RegistrationEditor CuratorInstances InstanceMapping NacosInstances"
            + " InstanceJson PrometheusTarget MusterZone TxtStrings",
      })
  void onlyOneRuleDecidesWhoGetsTraffic(String input, String otherReaders) {
    assertEquals(
        new TreeSet<>(List.of(otherReaders.split(" +"))),
        readersOf(input),
        "Ask TrafficStatus instead of reading " + input);
  }

  /** Returns the top-level classes that use a method, besides its own and the rule. */
  private static Set<String> readersOf(String method) {
    String[] name = method.split("\\.", -1);
    return MAIN.that(resideInAPackage(in("discovery"))).stream()
        .filter(type -> type.getSimpleName().equals(name[0]))
        .flatMap(type -> type.getAccessesToSelf().stream())
        .filter(access -> access.getName().equals(name[1]))
        .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""))
        .filter(reader -> !reader.equals(name[0]) && !reader.equals("TrafficStatus"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void adaptersShareOnlyTheHttpPackage() {
    slices()
        .assignedFrom(new PackageSlices("dev.muster.protocol.(*).."))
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
                            ReplicatedStore.class,
                            Authorizer.class,
                            RateLimiter.class,
                            AuditLog.class,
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
                    !ENTRY_POINTS.test(type)
                        && type.getFields().stream()
                            .map(JavaField::getRawType)
                            .anyMatch(field ->
                                field.isEquivalentTo(ReplicatedStore.class)
                                    || field.isEquivalentTo(RetryLoop.class)
                                    || field.isEquivalentTo(OptimisticWriter.class))))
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
  void servicesLeaveWritesAndLeaderTasksToTheDomains() {
    neitherWriteNorLead(SERVICES).check(MAIN);
  }

  /** Shows that the rule detects each way to write, and a leader task. */
  @ParameterizedTest
  @ValueSource(classes = {BuildsChange.class, Retries.class, Submits.class, Leads.class})
  void controlViolatesTheServiceRule(Class<?> control) {
    JavaClasses imported = ImportedClasses.of(control);
    assertTrue(
        neitherWriteNorLead(DescribedPredicate.alwaysTrue()).evaluate(imported).hasViolation());
  }

  private record BuildsChange(Change.Delete change) {}

  private record Retries(OptimisticWriter writer) {}

  private record Submits(ReplicatedStore store) implements Runnable {
    @Override
    public void run() {
      Stream.<Command>empty().forEach(store::submit);
    }
  }

  private interface Leads extends LeaderTask {}

  /** A {@link Precondition} is allowed, because it is part of the client's request. */
  private static ArchRule neitherWriteNorLead(DescribedPredicate<JavaClass> classes) {
    return noClasses()
        .that(classes)
        .should()
        .dependOnClassesThat(
            belongToAnyOf(
                    Command.class, Change.class, Guard.class, PlanWriter.class, PlannedWrite.class)
                .or(resideInAnyPackage(in("store.replicated.write"), in("store.leader")))
                .and(not(belongToAnyOf(Precondition.class))))
        .orShould()
        .accessTargetWhere(
            JavaAccess.Predicates.targetOwner(assignableTo(ReplicatedStore.class))
                .and(JavaAccess.Predicates.target(nameMatching("submit|propose"))));
  }

  @Test
  void servicesKnowNoWireProtocol() {
    noClasses()
        .that(ENTRY_POINTS)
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

  /** Shutdown hooks are exempt, because the JVM starts their threads. */
  @Test
  void onlyTheConcurrentPackageCreatesThreads() {
    noClasses()
        .that()
        .resideOutsideOfPackage(in("concurrent"))
        .should()
        .callCodeUnitWhere(
            DescribedPredicate.describe(
                "creates a thread or repeats a job",
                call -> {
                  JavaClass owner = call.getTargetOwner();
                  boolean createsThreads =
                      call.getName().equals("<init>")
                          ? Stream.of(
                                  Thread.class,
                                  ThreadFactory.class,
                                  ThreadPoolExecutor.class,
                                  ForkJoinPool.class,
                                  Timer.class)
                              .anyMatch(owner::isAssignableTo)
                          : owner.isEquivalentTo(Executors.class)
                              && call.getName().startsWith("new");
                  return call.getName().matches("scheduleAtFixedRate|scheduleWithFixedDelay")
                      || (createsThreads
                          && !owner.isEquivalentTo(Scheduler.class)
                          && call.getOrigin().getMethodCallsFromSelf().stream()
                              .noneMatch(nameMatching("addShutdownHook")));
                }))
        .check(MAIN);
  }

  /** These methods fail on Windows. */
  @Test
  void onlyPlatformUsesPosixPermissions() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(Platform.class)
        .should()
        .callMethodWhere(target(nameMatching("[gs]etPosixFilePermissions|asFileAttribute")))
        .check(MAIN);
  }

  @Test
  void onlyRaftKnowsJGroups() {
    noClasses()
        .that()
        .resideOutsideOfPackages(in("store.raft"), "org.jgroups.protocols.raft..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.jgroups..")
        .check(MAIN);
  }

  /** These classes are in the library's package because they use its package-private members. */
  @Test
  void libraryOverridesUseOnlyTheRaftPackage() {
    noClasses()
        .that()
        .resideInAPackage("org.jgroups..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("dev.muster..")
                .and(not(resideInAnyPackage(in("store.raft"), in("concurrent"), in("file")))))
        .allowEmptyShould(true)
        .check(MAIN);
  }

  @Test
  void coreUsesOnlyTheJdkAndPersistentCollections() {
    classes()
        .that()
        .resideInAPackage(in("store.core"))
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            in("store.core"),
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

  /** Clocks, randomness, locales and unordered collections would make replicas diverge. */
  @Test
  void coreIsDeterministic() {
    noClasses()
        .that()
        .resideInAPackage(in("store.core"))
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
            // Their iteration order differs between processes.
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
