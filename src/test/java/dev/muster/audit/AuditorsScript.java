package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Prerequisites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The verification script from {@code docs/operations/access.md}. */
public final class AuditorsScript {
  private AuditorsScript() {}

  /** Runs the script on an export and returns its output. Skips the test if Python is missing. */
  public static String run(Path folder, List<String> lines) throws Exception {
    String page = Files.readString(Path.of("docs/operations/access.md"));
    int start = page.indexOf("```python\n") + "```python\n".length();
    Path script =
        Files.writeString(
            folder.resolve("check.py"), page.substring(start, page.indexOf("```", start)));
    Path exported = Files.write(folder.resolve("audit.jsonl"), lines);
    Prerequisites.requireProgram("python3");
    Process python =
        new ProcessBuilder("python3", script.toString(), exported.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, python.waitFor(), output);
    return output;
  }
}
