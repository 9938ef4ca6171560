package dev.muster.quarkus.deployment.devservices;

import io.quarkus.bootstrap.model.ApplicationModel;
import io.quarkus.bootstrap.resolver.maven.BootstrapMavenException;
import io.quarkus.bootstrap.resolver.maven.MavenArtifactResolver;
import java.nio.file.Files;
import java.nio.file.Path;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.jspecify.annotations.Nullable;

/** Resolves the server's release archive with the repositories and settings of the Maven build. */
final class ServerArtifact {
  private static final String GROUP = "dev.muster";

  /** Creating a resolver takes too long to repeat it for each live reload. */
  private static volatile @Nullable Path resolved;

  private ServerArtifact() {}

  /** Returns the archive with the extension's version, downloading it if necessary. */
  static Path resolve(ApplicationModel model, Path module) throws BootstrapMavenException {
    Path archive = resolved;
    if (archive == null) {
      var resolver = MavenArtifactResolver.builder();
      if (Files.exists(module.resolve("pom.xml"))) {
        resolver.setCurrentProject(module.toString());
      } else {
        resolver.setWorkspaceDiscovery(false);
      }
      var artifact = new DefaultArtifact(GROUP, "muster", "tar.gz", extensionVersion(model));
      archive = resolver.build().resolve(artifact).getArtifact().getFile().toPath();
      resolved = archive;
    }
    return archive;
  }

  private static String extensionVersion(ApplicationModel model) {
    return model.getDependencies().stream()
        .filter(dependency -> dependency.getGroupId().equals(GROUP))
        .filter(dependency -> dependency.getArtifactId().equals("muster-quarkus"))
        .findAny()
        .orElseThrow()
        .getVersion();
  }
}
