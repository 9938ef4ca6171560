package dev.muster.quarkus.deployment;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.deployment.builditem.nativeimage.RuntimeInitializedClassBuildItem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Compares what the image builder is told with the bytecode of the extension and the client. */
class NativeImageProcessorTest {
  private static final String REFLECTION =
      "java.lang.Class.(forName|newInstance|get(Declared)?(Field|Method|Constructor)s?)"
          + "|java.lang.reflect.Proxy.*|java.lang.invoke.MethodHandles.*|.*FieldUpdater.*"
          + "|java.util.ServiceLoader.*|java.lang.Class(Loader)?.getResource.*";
  private static final String PROCESS_STATE =
      "java.lang.(Thread|Runtime|ProcessHandle|ref.Cleaner)\\..*|java.lang.System.get(env|Property)"
          + "|.*(Random|Executors|UUID)\\..*";

  private static final List<Use> USES = new ArrayList<>();
  private final NativeImageProcessor processor = new NativeImageProcessor();

  /** A method of a class refers to a member, as in {@code java.lang.Class.forName}, or a string. */
  private record Use(String type, String method, String target) {}

  @BeforeAll
  static void readClasses() throws IOException {
    for (String module : List.of("java", "quarkus")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "target/classes"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          ClassNode type = new ClassNode();
          new ClassReader(Files.readAllBytes(file)).accept(type, 0);
          type.methods.forEach(method -> addUses(type.name.replace('/', '.'), method));
        }
      }
    }
  }

  private static void addUses(String type, MethodNode method) {
    for (var instruction : method.instructions) {
      if (instruction instanceof MethodInsnNode call) {
        USES.add(new Use(type, method.name, call.owner.replace('/', '.') + "." + call.name));
      } else if (instruction instanceof FieldInsnNode field) {
        USES.add(new Use(type, method.name, field.owner.replace('/', '.') + "." + field.name));
      } else if (instruction instanceof LdcInsnNode constant
          && constant.cst instanceof String text) {
        USES.add(new Use(type, method.name, '"' + text));
      }
    }
  }

  private static Set<String> classesWith(Predicate<Use> use) {
    return USES.stream().filter(use).map(Use::type).collect(toSet());
  }

  /** The client needs no metadata from any framework, because its jar registers its resource. */
  @Test
  void allReflectionRunsInTheBuildOrIsRegistered() {
    String factory = "dev.muster.quarkus.config.MusterConfigSourceFactory";
    assertEquals(
        Set.of(
            "dev.muster.client.internal.transport.ClientVersion",
            "dev.muster.quarkus.Classpath", // In its static initializer.
            "dev.muster.quarkus.config.BeanScanner", // In Quarkus's static initialization.
            "dev.muster.quarkus.config.BuildTimeSettings", // Its resource is registered.
            factory),
        classesWith(use -> use.target.matches(REFLECTION)));
    assertEquals(
        processor.detectedClass().getClassNames(),
        USES.stream()
            .filter(use -> use.type.equals(factory) && use.target.matches("\"(\\w+\\.)+[A-Z]\\w+"))
            .map(use -> use.target.substring(1))
            .toList());
  }

  /** Quarkus initializes all other classes in the build, and the image keeps their static state. */
  @Test
  void classesThatStartThreadsOrReadTheEnvironmentAreInitializedAtRunTime() {
    String client = processor.client().getPackageName() + ".";
    Set<String> late =
        processor.classesWithThreads().stream()
            .map(RuntimeInitializedClassBuildItem::getClassName)
            .collect(toSet());
    Predicate<String> needsRunTime =
        target ->
            target.matches(PROCESS_STATE)
                || target.startsWith(client)
                || late.stream().anyMatch(type -> target.startsWith(type + "."));
    assertEquals(
        late,
        classesWith(use ->
            use.method.equals("<clinit>")
                && !use.type.startsWith(client)
                && needsRunTime.test(use.target)));
  }

  @Test
  void coversEveryServiceOfTheRuntimeModule() {
    Set<String> services =
        new HashSet<>(Set.of(new File("../quarkus/src/main/resources/META-INF/services").list()));
    services.removeIf(name -> name.startsWith("io.smallrye.config."));
    assertTrue(NativeImageProcessor.SERVICES.containsAll(services), services::toString);
  }
}
