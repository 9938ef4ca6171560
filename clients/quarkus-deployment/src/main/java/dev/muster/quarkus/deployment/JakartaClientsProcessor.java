package dev.muster.quarkus.deployment;

import io.quarkus.bootstrap.classloading.QuarkusClassLoader;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.BytecodeTransformerBuildItem;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Adds a hook to Jakarta's {@code ClientBuilder}, which has no listener as MicroProfile's does. */
class JakartaClientsProcessor {
  private static final String CLIENT_BUILDER =
      "org.jboss.resteasy.reactive.client.impl.ClientBuilderImpl";
  private static final String HOOK = "dev/muster/quarkus/internal/JakartaClients";

  @BuildStep
  void jakartaClients(BuildProducer<BytecodeTransformerBuildItem> transformers) {
    if (QuarkusClassLoader.isClassPresentAtRuntime(
        "io.quarkus.rest.client.reactive.QuarkusRestClientBuilder")) {
      transformers.produce(
          new BytecodeTransformerBuildItem(CLIENT_BUILDER, (name, next) -> new BeforeBuild(next)));
    }
  }

  /** Starts the method {@code build} with {@code JakartaClients.beforeBuild(this)}. */
  private static final class BeforeBuild extends ClassVisitor {
    BeforeBuild(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String method, String type, String signature, String[] exceptions) {
      MethodVisitor next = super.visitMethod(access, method, type, signature, exceptions);
      if (!method.equals("build")) {
        return next;
      }
      return new MethodVisitor(api, next) {
        @Override
        public void visitCode() {
          super.visitCode();
          visitVarInsn(Opcodes.ALOAD, 0);
          visitMethodInsn(
              Opcodes.INVOKESTATIC,
              HOOK,
              "beforeBuild",
              "(Ljakarta/ws/rs/client/ClientBuilder;)V",
              false);
        }
      };
    }
  }
}
