package dev.muster.callers;

import dev.muster.client.MusterNode;
import dev.muster.client.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A registry's server, and the settings that connect applications to it. No timing is changed. */
record Stack(String name, ProcessHandle server, String settings, Path directory) {
  static final List<String> NAMES = List.of("quarkus", "starter", "consul", "eureka");
  private static final String MODULES = "examples/caller-bench/";

  static Stack start(String name) throws Exception {
    Path directory =
        Files.createTempDirectory(Path.of(MODULES, "driver/target").toAbsolutePath(), name);
    return switch (name) {
      case "consul" -> consul(directory);
      case "eureka" -> eureka(directory);
      default -> muster(name, directory);
    };
  }

  private static Stack muster(String name, Path directory) throws Exception {
    TestCa ca = new TestCa(directory.resolve("ca"));
    MusterNode node = new MusterNode(directory).withMutualTls(ca).start();
    node.putAsAdmin("namespaces/shop", "{}");
    node.putAsAdmin(
        "access/roles/stock",
        """
        {"grants": [{"verbs": ["read", "register"], "on": "/namespaces/shop"}], "holders": ["cn:stock"]}
        """);
    TestCa.Issued client = ca.issue("stock");
    String settings =
        """
        muster.url=%s
        muster.namespace=shop
        muster.registration.enabled=true
        muster.tls.ca=%s
        muster.tls.certificate=%s
        muster.tls.key=%s
        """
            .formatted(node.uri(), ca.certificate(), client.certificate(), client.key());
    return new Stack(name, ProcessHandle.of(node.pid()).orElseThrow(), settings, directory);
  }

  private static Stack consul(Path directory) throws IOException {
    int port = Program.newPort();
    String config =
        """
        disable_update_check = true
        ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1, grpc = -1 }
        """
            .formatted(port, Program.newPort(), Program.newPort());
    Program agent =
        Program.start(
            List.of("consul", "agent", "-dev", "-bind=127.0.0.1", "-hcl=" + config),
            port,
            directory.resolve("server.log"));
    String settings =
        """
        spring.cloud.consul.host=127.0.0.1
        spring.cloud.consul.port=%d
        spring.cloud.consul.discovery.hostname=127.0.0.1
        """
            .formatted(port);
    return new Stack("consul", agent.process().toHandle(), settings, directory);
  }

  private static Stack eureka(Path directory) throws IOException {
    int port = Program.newPort();
    String target = "compatibility/eureka/target/";
    // The setting restores the default, which the compatibility tests turn off.
    List<String> command =
        Program.java(
            "eureka.server.use-read-only-response-cache=true",
            "-cp",
            target + "test-classes:" + Files.readString(Path.of(target, "classpath")),
            "dev.muster.cluster.EurekaServer",
            Integer.toString(port));
    Program server = Program.start(command, port, directory.resolve("server.log"));
    String settings =
        """
        eureka.client.service-url.defaultZone=http://127.0.0.1:%d/eureka/
        eureka.instance.hostname=127.0.0.1
        """
            .formatted(port);
    return new Stack("eureka", server.process().toHandle(), settings, directory);
  }

  /** The JVM options take precedence over those of a small JVM. */
  Program startApplication(String service, String... jvmOptions) throws IOException {
    int port = Program.newPort();
    String all =
        settings
            + """
            muster.cache-directory=%3$s/cache-%2$d
            muster.registration.service=%1$s
            quarkus.http.host=127.0.0.1
            quarkus.http.port=%2$d
            spring.application.name=%1$s
            spring.cloud.inetutils.ignored-interfaces=.*
            server.address=127.0.0.1
            server.port=%2$d
            """
                .formatted(service, port, directory);
    String spring = MODULES + "spring/target/";
    List<String> arguments = new ArrayList<>(List.of(jvmOptions));
    arguments.addAll(
        name.equals("quarkus")
            ? List.of("-jar", MODULES + "quarkus/target/quarkus-app/quarkus-run.jar")
            : List.of(
                "-cp",
                spring + "classes:" + Files.readString(Path.of(spring, name + ".classpath")),
                "dev.muster.callers.spring.Stock"));
    List<String> command = Program.java(all, arguments.toArray(String[]::new));
    return Program.start(command, port, directory.resolve(service + "-" + port + ".log"));
  }
}
