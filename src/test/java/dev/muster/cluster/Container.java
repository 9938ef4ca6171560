package dev.muster.cluster;

import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Manifests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates containers of the JVM image with {@code pod.sh}: the Dockerfile's user, environment and
 * entry point, on the test's JDK.
 *
 * @param secrets the folder that is mounted at {@code /tls}
 */
record Container(Dockerfile.Stage image, PodNetwork network, Path secrets) {
  private static final String JAVA_HOME = "/opt/java/openjdk";
  private static final String JVM_OPTIONS =
      // The image's JVM may be newer than the one that runs the tests.
      "-XX:+IgnoreUnrecognizedVMOptions -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  /** Returns the command that runs a container, with variables that override the image's. */
  List<String> command(String address, Path volume, Map<String, String> variables) {
    return command(address, volume, variables, image.only("USER"), image.entryPoint());
  }

  /** Returns the command that runs a container with another user, as UID:GID, and program. */
  List<String> command(
      String address,
      Path volume,
      Map<String, String> variables,
      String user,
      List<String> program) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "unshare",
                "--net",
                "--mount",
                PodNetwork.script("pod.sh"),
                Long.toString(network.pid()),
                address,
                Manifests.NAMESPACE + ".svc.cluster.local svc.cluster.local cluster.local",
                volume.toString(),
                secrets.toString(),
                MusterProcess.jar().getParent().toString(),
                System.getProperty("java.home"),
                user,
                "env",
                "--ignore-environment",
                "--chdir=" + image.only("WORKDIR")));
    Map<String, String> environment = new LinkedHashMap<>();
    environment.put("JAVA_HOME", JAVA_HOME);
    environment.put("JDK_JAVA_OPTIONS", JVM_OPTIONS);
    environment.putAll(image.environment());
    environment.compute(
        "PATH", (name, path) -> path.replace("$PATH", JAVA_HOME + "/bin:/usr/bin:/bin"));
    environment.putAll(variables);
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(program);
    return command;
  }
}
