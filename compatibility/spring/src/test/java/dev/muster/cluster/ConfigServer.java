package dev.muster.cluster;

import static dev.muster.cluster.SecuredCluster.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.jgit.api.Git;
import org.eclipse.jgit.api.errors.GitAPIException;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the real Config Server on a Git repository, and provides the equivalent Muster settings. */
final class ConfigServer implements AutoCloseable {
  private static final String SEARCH_PATHS = "{application},teams/**,env/{profile},on_{label}*";
  private static final String PASSWORD = "test-only";

  private final Path repository;
  private final Path keyStore;
  private final Git git;
  private ConfigurableApplicationContext context;

  ConfigServer(Path directory) throws Exception {
    repository = directory.resolve("repository");
    keyStore = directory.resolve("keys.p12");
    git = Git.init().setDirectory(repository.toFile()).setInitialBranch("main").call();
    commit();
    for (String alias : new String[] {"first", "second"}) {
      Process keytool =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                  "-genkeypair",
                  "-keyalg",
                  "RSA",
                  "-keysize",
                  "2048",
                  "-dname",
                  "CN=test",
                  "-alias",
                  alias,
                  "-keystore",
                  keyStore.toString(),
                  "-storepass",
                  PASSWORD)
              .start();
      assertEquals(0, keytool.waitFor());
    }
  }

  Map<String, String> musterSettings() {
    return settings("muster.spring.", "muster.spring.", "muster.spring.");
  }

  void start() {
    Map<String, Object> settings =
        new HashMap<>(
            settings("spring.cloud.config.server.git.", "spring.cloud.config.server.", ""));
    settings.put("spring.cloud.config.server.git.uri", repository.toUri().toString());
    context = SpringApps.server(settings);
  }

  private Map<String, String> settings(String gitPrefix, String serverPrefix, String keyPrefix) {
    return Map.of(
        gitPrefix + "search-paths",
        SEARCH_PATHS,
        serverPrefix + "overrides.shop.region",
        "north",
        keyPrefix + "encrypt.key-store.location",
        "file:" + keyStore,
        keyPrefix + "encrypt.key-store.password",
        PASSWORD,
        keyPrefix + "encrypt.key-store.secret",
        PASSWORD,
        keyPrefix + "encrypt.key-store.alias",
        "first");
  }

  URI uri() {
    return URI.create(
        "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
  }

  String encrypt(String text) throws IOException {
    return HTTP.send(uri(), "POST", "/encrypt", text, "Content-Type", "text/plain")
        .expect(200)
        .text();
  }

  /** Replaces the files of a branch, and creates it if necessary. */
  void push(String branch, Map<String, String> files) throws IOException, GitAPIException {
    boolean isNew = git.getRepository().findRef(branch) == null;
    git.checkout().setName(branch).setCreateBranch(isNew).call();
    try (Stream<Path> old = Files.walk(repository)) {
      for (Path file : old.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(repository.resolve(".git"))) {
          Files.delete(file);
        }
      }
    }
    for (var file : files.entrySet()) {
      Path path = repository.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    git.add().addFilepattern(".").call();
    commit();
  }

  private void commit() throws GitAPIException {
    git.commit()
        .setAll(git.status().call().hasUncommittedChanges())
        .setMessage("Change")
        .setAuthor("test", "test@example.com")
        .setSign(false)
        .call();
  }

  @Override
  public void close() {
    if (context != null) {
      context.close();
    }
    git.close();
  }
}
