package dev.muster.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * Builds a copy of the packaged server with one class replaced by a deliberately broken version.
 * Tests run it to show that their checker can fail.
 */
public final class ControlBuild {
  private ControlBuild() {}

  /**
   * Builds the copy and returns its jar.
   *
   * @param type the class to replace, such as {@code dev.muster.coordination.sync.FencedStore}. The
   *     replacement is the test resource {@code /control/FencedStore.java.txt}.
   */
  public static Path with(String type, Path directory) throws IOException {
    Path original = MusterProcess.jar().getParent();
    Path copy = directory.resolve("control");
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(
            file,
            copy.resolve(original.relativize(file).toString()),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    Path compiled = compile(type, directory.resolve("classes"));
    int replaced = 0;
    try (Stream<Path> jars = Files.list(copy.resolve("app"))) {
      for (Path jar : (Iterable<Path>) jars::iterator) {
        replaced += replace(jar, type, compiled);
      }
    }
    if (replaced != 1) {
      throw new AssertionError(type + " is in " + replaced + " jars of the application");
    }
    return copy.resolve(MusterProcess.jar().getFileName());
  }

  private static Path compile(String type, Path classes) throws IOException {
    String simple = type.substring(type.lastIndexOf('.') + 1);
    Path source = classes.resolve(simple + ".java");
    Files.createDirectories(classes);
    String resource = "/control/" + simple + ".java.txt";
    try (InputStream text =
        Objects.requireNonNull(ControlBuild.class.getResourceAsStream(resource), resource)) {
      Files.write(source, text.readAllBytes());
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    int result =
        compiler.run(
            null,
            null,
            null,
            List.of(
                    "--release",
                    "25",
                    "-proc:none",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "-d",
                    classes.toString(),
                    source.toString())
                .toArray(String[]::new));
    if (result != 0) {
      throw new AssertionError(
          resource + " does not compile: the class that it replaces has changed");
    }
    return classes.resolve(type.replace('.', '/') + ".class");
  }

  private static int replace(Path jar, String type, Path compiled) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(jar)) {
      Path entry = zip.getPath(type.replace('.', '/') + ".class");
      if (!Files.exists(entry)) {
        return 0;
      }
      Files.copy(compiled, entry, StandardCopyOption.REPLACE_EXISTING);
      return 1;
    }
  }
}
