package dev.muster.boot.nativeimage;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The classes and resources that the executable is built from. Never initializes a class. */
final class ClassPath {
  private final ClassLoader loader;

  /** The file names in each jar or directory. */
  private final List<List<String>> roots = new ArrayList<>();

  ClassPath(List<Path> entries, ClassLoader loader) {
    this.loader = loader;
    for (Path entry : entries) {
      if (Files.isDirectory(entry)) {
        roots.add(files(entry));
      } else {
        try (FileSystem jar = FileSystems.newFileSystem(entry)) {
          roots.add(files(jar.getPath("/")));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  /** Returns the relative names of the files below a directory. */
  static List<String> files(Path directory) {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths
          .filter(Files::isRegularFile)
          .map(file -> directory.relativize(file).toString().replace('\\', '/'))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the classes in a package and its subpackages. */
  Stream<Class<?>> classes(String packageName) {
    String prefix = packageName.replace('.', '/') + "/";
    return roots.stream()
        .flatMap(List::stream)
        .filter(file -> file.startsWith(prefix) && file.endsWith(".class"))
        .flatMap(file -> load(file.substring(0, file.lastIndexOf('.')).replace('/', '.')));
  }

  /** Returns the resources of the jars that contain a package. */
  Stream<String> resources(String packageName) {
    String prefix = packageName.replace('.', '/') + "/";
    return roots.stream()
        .filter(files -> files.stream().anyMatch(file -> file.startsWith(prefix)))
        .flatMap(List::stream)
        .filter(file -> !file.endsWith(".class"));
  }

  /** Loads a class, or returns nothing if it or an optional library that it uses is absent. */
  Stream<Class<?>> load(String name) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      // Each call resolves the types in the signatures.
      var _ =
          List.of(
              type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getDeclaredFields());
      return Stream.of(type);
    } catch (ClassNotFoundException | LinkageError absent) {
      return Stream.empty();
    }
  }

  String read(String resource) {
    try (InputStream in = Objects.requireNonNull(loader.getResourceAsStream(resource), resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
