package dev.muster.boot.nativeimage;

import java.lang.reflect.Method;
import java.util.List;
import javax.xml.XMLConstants;
import org.graalvm.nativeimage.hosted.Feature;
import org.graalvm.nativeimage.hosted.RuntimeClassInitialization;
import org.graalvm.nativeimage.hosted.RuntimeProxyCreation;
import org.graalvm.nativeimage.hosted.RuntimeReflection;
import org.graalvm.nativeimage.hosted.RuntimeResourceAccess;

/**
 * Runs inside the image builder. Registers the {@link Metadata} and defers class initialization.
 */
public final class MusterFeature implements Feature {
  @Override
  public String getDescription() {
    return "Derives Muster's metadata from the class path";
  }

  /** Quarkus must declare its own initialization rules first. */
  @Override
  public List<Class<? extends Feature>> getRequiredFeatures() {
    try {
      return List.of(Class.forName("io.quarkus.runner.Feature").asSubclass(Feature.class));
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("This is not a Quarkus native build.", e);
    }
  }

  @Override
  public void beforeAnalysis(BeforeAnalysisAccess access) {
    ClassLoader loader = access.getApplicationClassLoader();
    ClassPath classPath = new ClassPath(access.getApplicationClassPath(), loader);
    Metadata metadata = new Metadata(classPath);
    try {
      deferInitialization(classPath, loader);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot determine which classes Quarkus initializes.", e);
    }
    register(metadata, loader.getUnnamedModule());
  }

  /**
   * Quarkus initializes every class at build time, which would freeze the build machine's heap
   * size, trust store or addresses in static fields. This reverses the default: it runs Quarkus's
   * static initialization, and defers every class that was not needed for it.
   */
  private static void deferInitialization(ClassPath classPath, ClassLoader loader)
      throws ReflectiveOperationException {
    Class.forName("io.quarkus.runner.ApplicationImpl", true, loader);
    Class<?> unsafeClass = Class.forName("jdk.internal.misc.Unsafe");
    Object unsafe = unsafeClass.getMethod("getUnsafe").invoke(null);
    Method isUninitialized = unsafeClass.getMethod("shouldBeInitialized", Class.class);
    for (Class<?> type : Metadata.PACKAGES.stream().flatMap(classPath::classes).toList()) {
      if ((boolean) isUninitialized.invoke(unsafe, type)) {
        RuntimeClassInitialization.initializeAtRunTime(type);
      }
    }
  }

  private static void register(Metadata metadata, Module application) {
    metadata.named.forEach(RuntimeReflection::register);
    metadata.instantiated.forEach(MusterFeature::registerState);
    for (Class<?> type : metadata.introspected) {
      registerState(type);
      RuntimeReflection.registerAllDeclaredMethods(type);
      RuntimeReflection.registerAllMethods(type);
      RuntimeReflection.register(type.getDeclaredMethods());
      if (type.isRecord()) {
        RuntimeReflection.registerAllRecordComponents(type);
      }
    }
    metadata.invoked.forEach(RuntimeReflection::register);
    metadata.proxied.forEach(RuntimeProxyCreation::register);
    metadata.resources.forEach(name -> RuntimeResourceAccess.addResource(application, name));
    metadata.bundles.forEach(name -> RuntimeResourceAccess.addResourceBundle(application, name));
    Module xml = XMLConstants.class.getModule();
    Metadata.xmlBundles().forEach(name -> RuntimeResourceAccess.addResourceBundle(xml, name));
  }

  private static void registerState(Class<?> type) {
    RuntimeReflection.register(type);
    RuntimeReflection.registerAllDeclaredConstructors(type);
    RuntimeReflection.registerAllDeclaredFields(type);
    RuntimeReflection.register(type.getDeclaredConstructors());
    RuntimeReflection.register(type.getDeclaredFields());
  }
}
