package dev.muster.boot.nativeimage;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives from the class path what Muster and its libraries access by name at run time.
 *
 * <p>Each rule selects classes by what they are, so a new record, command, protocol or cache needs
 * no registration. Quarkus does the same for the libraries that it has an extension for.
 */
final class Metadata {
  private static final String MUSTER = "dev.muster";
  private static final String JGROUPS = "org.jgroups";
  private static final String JGIT = "org.eclipse.jgit";
  private static final String SSHD = "org.apache.sshd";
  private static final String BOUNCY_CASTLE = "org.bouncycastle";
  private static final String CAFFEINE = "com.github.benmanes.caffeine.cache";
  private static final String XML_MESSAGES = "com.sun.org.apache.xerces.internal.impl.msg";

  /** Muster and the libraries whose static initializers read the environment. */
  static final List<String> PACKAGES =
      List.of(MUSTER, JGROUPS, JGIT, SSHD, "org.xbill.DNS", "com.typesafe.config", "picocli");

  /** Classes that are looked up by name. */
  final Set<Class<?>> named = new LinkedHashSet<>();

  /** Classes whose constructors and fields are accessed by reflection. */
  final Set<Class<?>> instantiated = new LinkedHashSet<>();

  /** Classes whose members are all accessed by reflection. */
  final Set<Class<?>> introspected = new LinkedHashSet<>();

  /** Single methods that are invoked by reflection. */
  final Set<Method> invoked = new LinkedHashSet<>();

  /** Interfaces that are implemented by dynamic proxies. */
  final Set<Class<?>> proxied = new LinkedHashSet<>();

  final Set<String> resources = new TreeSet<>();
  final Set<String> bundles = new TreeSet<>();

  private final ClassPath classPath;

  Metadata(ClassPath classPath) {
    this.classPath = classPath;
    addResources();
    addMuster();
    addJGroups();
    addCaffeine();
    addJGit();
    addSsh();
    addSignals();
  }

  /** Returns the bundles with the error messages of the JDK's XML parser. */
  static Stream<String> xmlBundles() {
    return ClassPath.files(Path.of(URI.create("jrt:/java.xml/" + XML_MESSAGES.replace('.', '/'))))
        .stream()
        .filter(file -> file.matches("[A-Za-z]+Messages\\.(properties|class)"))
        .map(file -> XML_MESSAGES + "." + file.substring(0, file.indexOf('.')));
  }

  private void addResources() {
    PACKAGES.stream()
        .flatMap(classPath::resources)
        .filter(name -> !name.startsWith("META-INF/"))
        .forEach(resources::add);
    resources.stream()
        .filter(name -> name.matches("(.*Text|.*messages)\\.properties"))
        .forEach(name -> bundles.add(name.replace(".properties", "").replace('/', '.')));
    classPath
        .resources(MUSTER)
        .filter(name -> name.startsWith("META-INF/services/"))
        .forEach(this::addService);
  }

  /** Adds a service that Muster provides. Quarkus handles its own. */
  private void addService(String resource) {
    for (String provider : classPath.read(resource).lines().toList()) {
      if (provider.startsWith(MUSTER)) {
        resources.add(resource);
        classPath.load(provider).forEach(instantiated::add);
      }
    }
  }

  /** Jackson binds records and enums. Annotations mark resources, commands and other JSON types. */
  private void addMuster() {
    classPath
        .classes(MUSTER)
        .filter(type ->
            type.isRecord()
                || type.isEnum()
                || hasAnnotation(type, "picocli", "com.fasterxml.jackson", "jakarta.ws.rs")
                || isSubtype(type, "picocli.", "com.fasterxml.jackson."))
        .forEach(this::introspect);
    classPath.classes(MUSTER).filter(Class::isRecord).forEach(type -> named.add(type.arrayType()));
    classPath
        .classes("picocli")
        .filter(type -> hasAnnotation(type, "picocli"))
        .forEach(this::introspect);
  }

  /** JGroups loads its numbered classes, reads messages and headers, and configures the stack. */
  private void addJGroups() {
    Stream.of("jg-magic-map.xml", "jg-protocol-ids.xml")
        .flatMap(file -> matches(file, "<class\\s[^>]*name=\"([^\"]+)\""))
        .flatMap(classPath::load)
        .forEach(named::add);
    Stream.concat(classPath.classes(JGROUPS), classPath.classes(MUSTER))
        .filter(type ->
            isSubtype(type, "org.jgroups.util.Streamable", "org.jgroups.conf.PropertyConverter")
                && !type.getName().startsWith("org.jgroups.demos"))
        .forEach(instantiated::add);
    // Protocols outside Muster's stacks stay out of the executable.
    resources.stream()
        .filter(file -> file.matches("raft/.*\\.xml"))
        .flatMap(file -> matches(file, "<([\\w.]+)"))
        .flatMap(element -> classPath.load("org.jgroups.protocols." + element))
        .forEach(this::introspect);
    classPath
        .classes(JGROUPS)
        .filter(type -> !isSubtype(type, "org.jgroups.stack.Protocol"))
        .filter(type -> hasAnnotation(type, "org.jgroups.annotations.Property"))
        .forEach(this::introspect);
  }

  /** Caffeine has a cache class and an entry class, such as SSMWA, per combination of features. */
  private void addCaffeine() {
    classPath
        .classes(CAFFEINE)
        .filter(type -> type.getName().matches(".*\\.[A-Z]+"))
        .forEach(instantiated::add);
    classPath.load(CAFFEINE + ".CacheLoader").forEach(this::introspect);
  }

  /** JGit parses enums and injects messages into fields. */
  private void addJGit() {
    classPath.classes(JGIT).filter(Class::isEnum).forEach(this::introspect);
    classPath
        .classes(JGIT)
        .filter(type -> isSubtype(type, JGIT + ".nls.TranslationBundle"))
        .forEach(instantiated::add);
  }

  /** The SSH client proxies its listeners, and finds cryptography by name. */
  private void addSsh() {
    classPath
        .classes(SSHD)
        .filter(type -> type.isInterface() && isSubtype(type, "java.util.EventListener"))
        .forEach(proxied::add);
    proxied.forEach(this::introspect);
    SshCryptography.REGISTRARS.stream().flatMap(classPath::load).forEach(instantiated::add);
    classPath
        .load(SSHD + ".common.util.security.SecurityUtils")
        .flatMap(utilities -> Arrays.stream(utilities.getMethods()))
        .flatMap(getter -> Arrays.stream(getter.getReturnType().getMethods()))
        .filter(method -> method.getName().equals("getInstance"))
        .forEach(invoked::add);
    // Bouncy Castle's provider skips the algorithms whose classes it does not find.
    classPath
        .classes(BOUNCY_CASTLE + ".jcajce.provider.asymmetric.edec")
        .forEach(instantiated::add);
    Stream.of(
            ".jce.provider.BouncyCastleProvider",
            ".jcajce.provider.asymmetric.EdEC$Mappings",
            ".jcajce.interfaces.EdDSAKey")
        .flatMap(name -> classPath.load(BOUNCY_CASTLE + name))
        .forEach(instantiated::add);
  }

  /** {@code muster run} installs its signal handlers by reflection. */
  private void addSignals() {
    Stream.of("sun.misc.Signal", "sun.misc.SignalHandler")
        .flatMap(classPath::load)
        .forEach(introspected::add);
    classPath.load("sun.misc.SignalHandler").forEach(proxied::add);
  }

  /** Includes the supertypes outside the JDK, which declare inherited members. */
  private void introspect(Class<?> type) {
    supertypes(type).filter(each -> !each.getModule().isNamed()).forEach(introspected::add);
  }

  private Stream<String> matches(String resource, String regex) {
    return Pattern.compile(regex).matcher(classPath.read(resource)).results().map(m -> m.group(1));
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    Stream<Class<?>> direct =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
    return Stream.concat(Stream.of(type), direct.flatMap(Metadata::supertypes));
  }

  private static boolean isSubtype(Class<?> type, String... prefixes) {
    return supertypes(type).anyMatch(each -> startsWithAny(each, prefixes));
  }

  /** Checks the class, its fields, its methods and its constructors. */
  private static boolean hasAnnotation(Class<?> type, String... prefixes) {
    return Stream.<AnnotatedElement[]>of(
            new Class<?>[] {type},
            type.getDeclaredFields(),
            type.getDeclaredMethods(),
            type.getDeclaredConstructors())
        .flatMap(Arrays::stream)
        .flatMap(element -> Arrays.stream(element.getDeclaredAnnotations()))
        .anyMatch(annotation -> startsWithAny(annotation.annotationType(), prefixes));
  }

  private static boolean startsWithAny(Class<?> type, String... prefixes) {
    return Arrays.stream(prefixes).anyMatch(type.getName()::startsWith);
  }
}
