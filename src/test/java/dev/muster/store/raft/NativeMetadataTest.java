package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import dev.muster.store.raft.log.LogOptions;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jgroups.annotations.Component;
import org.jgroups.annotations.Property;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that {@code reflect-config.json} lists every class that JGroups or Jackson accesses by
 * reflection in a native image. Run with {@code -Dmuster.update=true} to regenerate the file.
 */
class NativeMetadataTest {
  private static final Path FILE =
      Path.of("src/main/resources/META-INF/native-image/dev.muster/muster/reflect-config.json");
  private static final Pattern CLASS = Pattern.compile("<class\\s[^>]*name=\"([^\"]+)\"");

  @TempDir Path directory;
  private final Set<String> needed = new TreeSet<>();

  @Test
  void registersEveryClassAccessedByReflection() throws Exception {
    addNumberedClasses("jg-magic-map.xml");
    addNumberedClasses("jg-protocol-ids.xml");
    addStackClasses(RaftConfig.single("a", directory.resolve("single")));
    addStackClasses(LoopbackMembers.three(directory).get("n1"));
    addApplicationClasses();
    addCacheClasses();
    addServiceProviders();

    String expected =
        needed.stream()
            .map(
                name ->
                    "  {\"name\": \"%s\", \"allDeclaredConstructors\": true, \"allDeclaredMethods\": true, \"allDeclaredFields\": true}"
                        .formatted(name))
            .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    if (Boolean.getBoolean("muster.update")) {
      Files.writeString(FILE, expected);
    }
    assertLinesMatch(
        expected.lines().toList(),
        Files.readAllLines(FILE),
        "regenerate it with -Dmuster.update=true");
  }

  /**
   * Adds the classes that JGroups identifies by number: messages, headers, addresses, protocols.
   */
  private void addNumberedClasses(String resource) throws IOException {
    int before = needed.size();
    try (InputStream in = Protocol.class.getResourceAsStream("/" + resource)) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      CLASS.matcher(text).results().forEach(found -> needed.add(found.group(1)));
    }
    assertFalse(needed.size() < before + 50, resource);
  }

  /** Adds the stack's protocols with their components and property converters. */
  private void addStackClasses(RaftConfig config) throws Exception {
    try (RaftChannel stack =
        RaftChannel.open(
            config,
            LogOptions.defaults().withFsync(false).withSegmentBytes(1 << 20),
            new RecordingStateMachine(),
            (reason, message, cause) -> {},
            (leader, term) -> {})) {
      for (Protocol protocol : stack.channel().getProtocolStack().getProtocols()) {
        addConfigurable(protocol);
      }
    }
  }

  private void addConfigurable(Object part) throws IllegalAccessException {
    for (Class<?> type = part.getClass(); type != Object.class; type = type.getSuperclass()) {
      needed.add(type.getName());
      for (Method method : type.getDeclaredMethods()) {
        addConverter(method.getAnnotation(Property.class));
      }
      for (Field field : type.getDeclaredFields()) {
        addConverter(field.getAnnotation(Property.class));
        if (field.isAnnotationPresent(Component.class)) {
          Object component = Util.getField(field, part);
          if (component != null) {
            addConfigurable(component);
          }
        }
      }
    }
  }

  private void addConverter(Property property) {
    if (property != null) {
      needed.add(property.converter().getName());
    }
  }

  /** Adds the service providers. */
  private void addServiceProviders() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/META-INF/services"))) {
      for (Path file : files.toList()) {
        needed.addAll(Files.readAllLines(file));
      }
    }
  }

  /** Records for Jackson, resources for request binding, and commands for picocli. */
  private void addApplicationClasses() {
    List<String> types =
        new ClassFileImporter()
            .withImportOption(new DoNotIncludeTests()).importPackages("dev.muster").stream()
                .filter(NativeMetadataTest::isReflectedOn)
                .map(JavaClass::getName)
                .toList();
    assertFalse(types.size() < 50, types.toString());
    needed.addAll(types);
    needed.add("[Ldev.muster.protocol.consul.kv.TxnRoutes$TxnOperation;");
  }

  private static boolean isReflectedOn(JavaClass type) {
    return type.getPackageName().equals("dev.muster.cli")
        || (type.isRecord() && type.getPackageName().startsWith("dev.muster.discovery"))
        || type.isAnnotatedWith(jakarta.ws.rs.Path.class)
        || (type.isRecord()
            && (isApi(type)
                || type.getDirectDependenciesToSelf().stream()
                    .map(use -> use.getOriginClass())
                    .anyMatch(user -> user.isRecord() && isApi(user))));
  }

  private static boolean isApi(JavaClass type) {
    return type.getPackageName()
        .matches(
            "dev\\.muster\\.(protocol(?!\\.(zookeeper|dns|http))|service(?!\\.znode)|backup|config\\.(transfer|effective)).*");
  }

  /** Caffeine loads a cache class and an entry class by the features in use. */
  private void addCacheClasses() {
    Stream.of(
            "SSMS", "PSMS", "SSMSW", "PSWMS", "SSMW", "PSMW", "WS", "FS", "WSMS", "FSMS", "WSMW",
            "FSMW", "SIMS", "PWMS")
        .forEach(name -> needed.add("com.github.benmanes.caffeine.cache." + name));
  }
}
