package dev.muster.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cli.CliFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** Runs {@code config edit} with shell scripts as editors, and a temporary directory of its own. */
abstract class EditFixture extends CliFixture {
  private Path temporary;

  @BeforeEach
  void createTemporaryDirectory() throws IOException {
    temporary = Files.createDirectory(directory.resolve("temporary files"));
    environment.put("TMPDIR", temporary.toString());
  }

  /** Selects an editor that runs a script in the test's directory, with the file as "$1". */
  void editor(String script) throws IOException {
    environment.put(
        "EDITOR", "sh '" + file("my editor.sh", "cd '" + directory + "'\n" + script) + "'");
  }

  /** Selects an editor that saves a text. */
  void editorSaves(String text) throws IOException {
    file("typed", text);
    editor("cp \"$1\" shown; cat typed > \"$1\"");
  }

  /** Returns the text that the last editor of {@link #editorSaves} was given. */
  String shown() throws IOException {
    return Files.readString(directory.resolve("shown"));
  }

  /** Returns the only draft, and checks that the command has named it. */
  Path draft(String notes) throws IOException {
    try (Stream<Path> all = Files.walk(temporary)) {
      List<Path> files = all.filter(Files::isRegularFile).toList();
      assertEquals(1, files.size(), notes);
      assertContains("Your text is saved in " + files.get(0), notes);
      return files.get(0);
    }
  }

  void assertNothingIsLeft() throws IOException {
    try (Stream<Path> left = Files.list(temporary)) {
      assertEquals(List.of(), left.toList());
    }
  }
}
