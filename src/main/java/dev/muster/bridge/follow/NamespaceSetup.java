package dev.muster.bridge.follow;

import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a standby needs besides the items and schemas, at the revision of their snapshot.
 *
 * @param cluster the identity of the cluster
 * @param settings the attributes of the namespace
 * @param credentials the plain text of what the source and the webhooks store encrypted, by owner
 * @param access null without the consent of both clusters
 * @param namespaces the cluster's namespaces that have items, as far as the caller may know them
 * @param gaps what is left out
 */
public record NamespaceSetup(
    String cluster,
    Map<String, String> settings,
    @Nullable SourceCopy source,
    List<SetupLabel> labels,
    List<SetupWebhook> webhooks,
    Map<String, String> credentials,
    @Nullable SetupAccess access,
    List<String> namespaces,
    List<FailoverGap> gaps,
    Succession succession) {

  /** A Spring label. Its version changes with its files, which are read separately. */
  public record SetupLabel(String name, String version) {}

  /** The files of a label. */
  public record LabelSnapshot(
      String version,
      @Nullable String commit,
      List<String> refNames,
      List<ConfigSnapshot.SnapshotItem> items) {}

  /** A webhook, whose URL is only the origin if the whole of it is among the credentials. */
  public record SetupWebhook(String name, String url, String format, List<String> events) {}

  /**
   * Who may use the namespace.
   *
   * @param revoked tokens that came with the namespace's promotion, and have been deleted since
   * @param inheritedRoles a hash of each role that came with the promotion, as it was then
   * @param administrators the names of the tokens that administer the cluster, and so stay in it
   */
  public record SetupAccess(
      List<SetupRole> roles,
      List<SetupToken> tokens,
      List<SetupToken> revoked,
      Map<String, String> inheritedRoles,
      List<String> administrators) {
    static final SetupAccess NONE =
        new SetupAccess(List.of(), List.of(), List.of(), Map.of(), List.of());
  }

  /** A role with only its grants in the namespace, whose addresses are relative to that. */
  public record SetupRole(
      String name, String description, List<String> grants, List<String> holders) {}

  /** A token with only those of its roles that are part of the setup. */
  public record SetupToken(
      String name, String digest, List<String> roles, @Nullable Long expiresMillis) {}

  /**
   * The promotions that concern the namespace. An id is empty if there is none.
   *
   * @param promotion the id of the promotion that made it the primary
   * @param promotedFrom the {@link ConfigSnapshot#lineage} of the namespace that it followed before
   * @param knownPromotion the id of the last promotion of a standby that it has learned of
   * @param superseded whether it refuses changes because of that
   * @param following whether it is a standby itself
   * @param maySupersede whether the caller may announce a promotion
   */
  public record Succession(
      String promotion,
      String promotedFrom,
      String knownPromotion,
      boolean superseded,
      boolean following,
      boolean maySupersede) {}

  @Override
  public String toString() {
    return "NamespaceSetup"; // Omits the credentials.
  }
}
