package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.rest.session.SessionsResource;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.LocalStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ErrorsTest {
  @Test
  void anUnavailableNodeNamesItsDiskOnlyIfThatIsFull() {
    MusterException noQuorum = Errors.unavailable("No quorum.");
    try (var store = new LocalStore()) {
      assertEquals(noQuorum, Errors.namingFullDisk(noQuorum, store));

      long neededBytes = LogOptions.RESERVE_BYTES_DEFAULT + LogOptions.SEGMENT_BYTES_DEFAULT;
      store.disk = new DiskUsage(1L << 40, neededBytes - 1);
      MusterException named = Errors.namingFullDisk(noQuorum, store);
      assertTrue(named.detail().startsWith("The data disk of "), named.detail());
      assertEquals(noQuorum.members(), named.members());
      assertEquals(noQuorum.headers(), named.headers());

      var other = MusterException.invalidField("a", "is wrong");
      assertEquals(other, Errors.namingFullDisk(other, store));
    }
  }

  @Test
  void everyRejectionReasonHasACode() {
    for (RejectionReason reason : RejectionReason.values()) {
      assertNotNull(Errors.code(reason));
    }
  }

  @Test
  void documentsExactlyTheErrorCodes() throws IOException {
    String document = Files.readString(Path.of("docs/reference/errors.md"));
    for (ErrorCode code : ErrorCode.values()) {
      assertTrue(
          document.contains("| `" + code.text() + "` | " + code.status()),
          "docs/reference/errors.md lacks a row for " + code.text() + " with " + code.status());
    }
    Matcher rows = Pattern.compile("(?m)^\\| `([a-z0-9-]+)` \\|").matcher(document);
    int count = 0;
    while (rows.find()) {
      count++;
    }
    assertEquals(ErrorCode.values().length, count, "rows in docs/reference/errors.md");
  }

  @Test
  void everyCodeIsUsed() throws IOException {
    Set<String> used = new HashSet<>();
    try (Stream<Path> sources = Files.walk(Path.of("src/main/java"))) {
      for (Path source : sources.filter(file -> file.toString().endsWith(".java")).toList()) {
        Matcher uses =
            Pattern.compile("\\bErrorCode\\.([A-Z0-9_]+)").matcher(Files.readString(source));
        while (uses.find()) {
          used.add(uses.group(1));
        }
      }
    }
    for (ErrorCode code : ErrorCode.values()) {
      assertTrue(used.contains(code.name()), "no source file uses " + code);
    }
  }

  @Test
  void hidesDetailsOfUnexpectedFailure() {
    MusterException problem = Errors.of(new IllegalStateException("secret detail"));
    assertEquals(500, problem.status());
    assertFalse(problem.detail().contains("secret"));
    assertTrue(problem.members().containsKey("id"));
  }

  @Test
  void reportsJsonErrorPositionWithoutParserInternals() {
    for (String json : new String[] {"{", "{\"owner\":\"a", "{\"owner\":[1", "{} {}", "{'a'}"}) {
      byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
      MusterException problem =
          assertThrows(
              MusterException.class, () -> Json.decode(bytes, SessionsResource.SessionBody.class));
      assertFalse(problem.detail().contains("Source"), problem.detail());
      assertFalse(problem.detail().contains("REDACTED"), problem.detail());
    }
    MusterException problem =
        assertThrows(
            MusterException.class,
            () -> Json.decode(new byte[] {'{'}, SessionsResource.SessionBody.class));
    assertTrue(problem.detail().contains("line 1, column 1"), problem.detail());
  }

  @Test
  void reportsLimitNameAndBounds() {
    MusterException problem =
        Errors.of(
            new CompletionException(new LimitExceededException("session.ttl", 1, 2, 3, "ms")));
    assertEquals(400, problem.status());
    assertEquals("session.ttl", problem.members().get("limit"));
    assertEquals(1L, problem.members().get("value"));
    assertEquals(2L, problem.members().get("min"));
    assertEquals(3L, problem.members().get("max"));
  }
}
