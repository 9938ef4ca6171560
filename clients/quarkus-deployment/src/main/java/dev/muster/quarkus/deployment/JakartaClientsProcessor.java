package dev.muster.quarkus.deployment;

import io.quarkus.bootstrap.classloading.QuarkusClassLoader;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.BytecodeTransformerBuildItem;
import java.util.List;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Adds hooks to Jakarta's {@code ClientBuilder}, which has no listener as MicroProfile's does. */
class JakartaClientsProcessor {
  private static final String CLIENT = "org.jboss.resteasy.reactive.client.";
  private static final String HOOKS = "dev/muster/quarkus/internal/JakartaClients";

  /**
   * Makes a method begin with a call to {@code JakartaClients}.
   *
   * @param slots the method's local variables that become the hook's arguments
   */
  private record Hook(
      String type, String method, String hook, String parameters, List<Integer> slots) {}

  private static final List<Hook> ALL =
      List.of(
          new Hook(
              "impl.ClientBuilderImpl",
              "build",
              "beforeBuild",
              "Ljakarta/ws/rs/client/ClientBuilder;",
              List.of(0)),
          new Hook(
              "impl.WebTargetImpl",
              "registerStorkFilterIfNeeded",
              "beforeRequest",
              "Lorg/jboss/resteasy/reactive/common/jaxrs/ConfigurationImpl;Ljava/net/URI;",
              List.of(0, 1)),
          new Hook(
              "handlers.ClientCaptureCurrentContextRestHandler",
              "handle",
              "beforeCall",
              "Lorg/jboss/resteasy/reactive/client/impl/RestClientRequestContext;",
              List.of(1)));

  @BuildStep
  void jakartaClients(BuildProducer<BytecodeTransformerBuildItem> transformers) {
    if (QuarkusClassLoader.isClassPresentAtRuntime(
        "io.quarkus.rest.client.reactive.QuarkusRestClientBuilder")) {
      for (Hook hook : ALL) {
        transformers.produce(
            new BytecodeTransformerBuildItem(
                CLIENT + hook.type, (name, next) -> new Prologue(hook, next)));
      }
    }
  }

  private static final class Prologue extends ClassVisitor {
    private final Hook hook;

    Prologue(Hook hook, ClassVisitor next) {
      super(Opcodes.ASM9, next);
      this.hook = hook;
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String method, String type, String signature, String[] exceptions) {
      MethodVisitor next = super.visitMethod(access, method, type, signature, exceptions);
      String descriptor = "(" + hook.parameters + ")V";
      // A hook takes the builder itself, or exactly the method's parameters, which excludes
      // bridges.
      boolean fits = type.equals(descriptor) || type.startsWith("()");
      if (!method.equals(hook.method) || !fits) {
        return next;
      }
      return new MethodVisitor(api, next) {
        @Override
        public void visitCode() {
          super.visitCode();
          hook.slots.forEach(slot -> visitVarInsn(Opcodes.ALOAD, slot));
          visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, hook.hook, descriptor, false);
        }
      };
    }
  }
}
