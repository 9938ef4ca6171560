package dev.muster.cli.config;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.archive.BundleFormat;
import dev.muster.config.transfer.archive.ImportOptions;
import dev.muster.config.validation.Finding;
import dev.muster.config.validation.Validation;
import dev.muster.config.validation.Validation.SchemaFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "validate",
    description = {
      "Check a directory's files without a server. Exits with 3 if they have errors.",
      "Loads every application with each profile that the files mention."
    })
public final class ValidateCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR")
  Path directory = Path.of(".");

  @Option(
      names = "--schema",
      paramLabel = "ITEM=FILE",
      description =
          "A JSON Schema for an item, or for a folder with a final slash. Can be repeated.")
  Map<String, Path> schemas = new LinkedHashMap<>();

  @Option(
      names = "--secret",
      paramLabel = "NAME",
      description = "An item that only the server has. Can be repeated.")
  Set<String> secrets = new LinkedHashSet<>();

  @Option(
      names = "--variable",
      paramLabel = "NAME",
      split = ",",
      description = "A variable or key that the environment or a secret supplies.")
  Set<String> variables = new LinkedHashSet<>();

  @Option(names = "--charset", paramLabel = "NAME", description = CharsetOption.DESCRIPTION)
  Charset charset = StandardCharsets.UTF_8;

  private final Terminal terminal;

  public ValidateCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    byte[] archive = new DirectoryZip(directory, true).pack(false);
    Bundle bundle = BundleFormat.DIRECTORY.read(archive, new ImportOptions("", "", charset));
    List<SchemaFile> schemaFiles = new ArrayList<>();
    for (var schema : schemas.entrySet()) {
      Path file = schema.getValue();
      schemaFiles.add(new SchemaFile(schema.getKey(), file.toString(), Files.readAllBytes(file)));
    }
    Validation.Report report = Validation.run(bundle, schemaFiles, secrets, variables);
    print(report);
    return report.errors().isEmpty() ? 0 : ExitCodes.CHECK_FAILED;
  }

  /** Prints errors as compilers do, so that editors and CI systems link to their lines. */
  private void print(Validation.Report report) {
    ObjectNode json =
        ApiClient.JSON
            .createObjectNode()
            .put("files", report.files())
            .put("configurations", report.configurations());
    ArrayNode errors = json.putArray("errors");
    List<String> lines = new ArrayList<>();
    for (Finding error : report.errors()) {
      String file = pathOf(error.file());
      errors
          .addObject()
          .put("file", file)
          .put("line", error.line())
          .put("message", error.message());
      lines.add(file + (error.line() == 0 ? "" : ":" + error.line()) + ": " + error.message());
    }
    report.warnings().forEach(json.putArray("warnings")::add);
    lines.add(
        "Files: %d, configurations: %d, errors: %d"
            .formatted(report.files(), report.configurations(), errors.size()));
    terminal.result(json, String.join("\n", lines));
  }

  private String pathOf(String file) {
    boolean isSchema = schemas.values().stream().anyMatch(path -> path.toString().equals(file));
    return isSchema ? file : directory.resolve(file).toString();
  }
}
