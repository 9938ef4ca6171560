package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stores OpenTofu's state and lock through its Consul backend. It needs no provider. */
class OpenTofuIT {
  private final Path directory = Servers.newDirectory("module");

  @Test
  void splitsAStateOfTwoMegabytes() throws IOException {
    byte[] random = new byte[1 << 20];
    new Random(1).nextBytes(random);
    String large = HexFormat.of().formatHex(random);
    Files.writeString(directory.resolve("large.txt"), large);
    Files.writeString(
        directory.resolve("main.tf"),
        """
        terraform {
          backend "consul" {
            address = "%s"
            path    = "tofu/state"
          }
        }
        output "large" {
          value     = file("large.txt")
          sensitive = true
        }
        """
            .formatted(Servers.muster().getAuthority()));

    tofu("init", "-input=false");
    tofu("apply", "-input=false", "-auto-approve");

    assertTrue(large.equals(tofu("output", "-raw", "large")), "the value in the saved state");
    assertTrue(
        Servers.HTTP.get(Servers.muster(), "/v1/kv/tofu/state?raw").text().contains("chunks"));
  }

  private String tofu(String... arguments) {
    return Program.start(
            Map.of(),
            Stream.concat(Stream.of("tofu", "-chdir=" + directory), Stream.of(arguments)).toList())
        .finish();
  }
}
