package dev.muster;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.muster.store.core.State;

/** Imports classes for ArchUnit's rules. */
final class ImportedClasses {
  /**
   * The server's classes, without tests, libraries and the Java client. The import takes seconds.
   */
  static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("/dev/muster/client/"))
          .importUrl(State.class.getProtectionDomain().getCodeSource().getLocation());

  private ImportedClasses() {}

  /** Imports one class by its URL, because ArchUnit would search every jar for its name. */
  static JavaClasses of(Class<?> type) {
    return new ClassFileImporter()
        .importUrl(type.getResource("/" + type.getName().replace('.', '/') + ".class"));
  }
}
