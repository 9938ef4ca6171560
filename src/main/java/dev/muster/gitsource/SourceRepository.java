package dev.muster.gitsource;

import static dev.muster.gitsource.SourceSettings.checkKey;
import static dev.muster.gitsource.SourceSettings.checkName;
import static dev.muster.gitsource.SourceSettings.checkPatterns;
import static dev.muster.gitsource.SourceSettings.require;
import static dev.muster.gitsource.SourceSettings.requireOnlyFor;

import dev.muster.certificate.Certificates;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.secret.CredentialScope;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Exclusions;
import dev.muster.gitsource.git.GitUrl;
import dev.muster.gitsource.git.SshKeys;
import java.util.Collections;
import java.util.List;
import org.eclipse.jgit.lib.Repository;

/**
 * One of a source's repositories, without its credential. Unused fields are empty.
 *
 * @param name empty for the source's first repository
 * @param pin the id of a commit to follow instead of the newest one of {@code ref}
 * @param folder the part of the repository to read
 * @param exclude the {@link Exclusions}
 * @param patterns the clients that read it instead of the layer before it, see {@link
 *     RepositoryLayout.Entry}
 */
public record SourceRepository(
    String name,
    String url,
    String ref,
    String pin,
    String folder,
    List<String> exclude,
    List<String> patterns,
    String username,
    String hostKeys,
    String caCertificate) {

  public GitUrl gitUrl() {
    return GitUrl.parse(url);
  }

  /** Returns the prefix of this repository's items, below the source's {@code into}. */
  String prefix() {
    return RepositoryLayout.prefix(name);
  }

  /** Returns the name by which errors refer to one of this repository's fields. */
  String field(String field) {
    return name.isEmpty() ? field : "repositories." + name + "." + field;
  }

  /** Returns the name under which the token or SSH key is encrypted. */
  String credentialOwner() {
    return name.isEmpty() ? Source.CREDENTIAL : Source.CREDENTIAL + "/" + name;
  }

  /**
   * Compares these stored settings with new ones, and allows the changes that reach nothing new.
   */
  CredentialScope credentialScope(SourceRepository next) {
    boolean appendsExclusions =
        Collections.indexOfSubList(next.exclude, exclude) == 0
            && next.exclude.stream()
                .skip(exclude.size())
                .noneMatch(added -> added.strip().startsWith("!"));
    return CredentialScope.compare(this, next)
        .allow("patterns")
        .allowIf("exclude", appendsExclusions);
  }

  SourceRepository at(String label) {
    return new SourceRepository(
        name, url, label, "", folder, exclude, patterns, username, hostKeys, caCertificate);
  }

  /** Throws a {@link MusterException} that names the first invalid field. */
  void validate() {
    checkName(field("url"), url, GitUrl::parse);
    checkName(field("ref"), ref, SourceRepository::checkRef);
    checkName(
        field("pin"),
        pin,
        id -> require(id.matches("([0-9a-f]{40})?"), "must be a commit's full id, in lowercase"));
    checkName(field("folder"), folder, SourceSettings::checkFolder);
    checkPatterns(field("exclude"), exclude, pattern -> new Exclusions(List.of(pattern)));
    checkPatterns(field("patterns"), patterns, SourceSettings::checkWord);
    checkName(
        field("username"), username, user -> require(!user.contains(":"), "must not contain ':'"));
    GitUrl parsed = gitUrl();
    requireOnlyFor(field("username"), username, parsed.isHttp(), "HTTP");
    requireOnlyFor(field("hostKeys"), hostKeys, parsed.isSsh(), "SSH");
    requireOnlyFor(field("caCertificate"), caCertificate, parsed.isHttp(), "HTTP");
    if (parsed.isSsh()) {
      checkKey(field("hostKeys"), hostKeys, SshKeys::hostKeys);
    }
    if (!caCertificate.isEmpty()) {
      checkKey(field("caCertificate"), caCertificate, Certificates::check);
    }
  }

  private static void checkRef(String ref) {
    require(
        !ref.startsWith("+") && Repository.isValidRefName("refs/" + ref),
        "must be the name of a branch or tag");
  }
}
