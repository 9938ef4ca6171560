package dev.muster.compat.zookeeper.model;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.EffectivePermissions;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.ConnectionAccess;
import dev.muster.service.Permission;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection's credentials. A request must be allowed by both the caller's roles and the
 * znode's ACL. Only the connection's thread adds credentials; any thread may check them.
 */
public final class ZnodeCaller {
  private final ZnodeAuthenticator authenticator;
  private final String address;
  private final @Nullable X509Certificate certificate;
  private volatile ConnectionAccess access;
  private volatile @Nullable Token token;
  private volatile List<Acl.Principal> aclIds;
  private volatile boolean superUser;
  private volatile boolean hasSaslId;

  public ZnodeCaller(
      ZnodeAuthenticator authenticator, String address, @Nullable X509Certificate certificate) {
    this.authenticator = authenticator;
    this.address = address;
    this.certificate = certificate;
    this.access = authenticator.byCertificate(address, certificate);
    Acl.Principal ip = new Acl.Principal(Acls.IP, address);
    this.aclIds =
        certificate == null
            ? List.of(ip)
            : List.of(
                ip, new Acl.Principal(Acls.X509, certificate.getSubjectX500Principal().getName()));
  }

  /** Returns whether the credential is a token that may not have been replicated here yet. */
  public boolean isUnknownToken(@Nullable String scheme, byte @Nullable [] credential) {
    String secret = extractToken(scheme, credential);
    return secret != null && authenticator.findToken(secret) == null;
  }

  /** Adds a credential, or fails with {@code AUTH_FAILED}. A token replaces an earlier one. */
  public void authenticate(@Nullable String scheme, byte @Nullable [] credential) {
    String secret = extractToken(scheme, credential);
    if (secret != null) {
      useToken(secret);
    } else if (Acls.DIGEST.equals(scheme)) {
      addDigest(credential);
    } else if (Acls.SASL.equals(scheme)
        || aclIds.stream().noneMatch(id -> id.scheme().equals(scheme))) {
      throw new ZnodeException(KeeperCode.AUTH_FAILED);
    }
  }

  /** Adds the id that a SASL handshake verified. Returns false if an ACL could not contain it. */
  public boolean addSaslId(String name, boolean bypassesAcls) {
    var id = new Acl.Principal(Acls.SASL, name);
    if (!Acls.isValid(id)
        || name.getBytes(StandardCharsets.UTF_8).length > ZnodeLimits.CREDENTIAL_BYTES_MAX) {
      return false;
    }
    if (token == null) {
      access = authenticator.bySasl(address, name, certificate);
    }
    addAclId(id, bypassesAcls);
    hasSaslId = true;
    return true;
  }

  public boolean hasSaslId() {
    return hasSaslId;
  }

  public void auditSaslFailure() {
    auditFailedSignIn(ErrorCode.TOKEN_NEEDED, "SASL authentication failed.");
  }

  private void auditFailedSignIn(ErrorCode code, String message) {
    access.audit(Action.SIGN_IN, Address.of("access", "me"), new MusterException(code, message));
  }

  /**
   * Extracts an API token, or returns null. Clients that only support digest authentication send
   * their token as the password.
   */
  private static @Nullable String extractToken(
      @Nullable String scheme, byte @Nullable [] credential) {
    String text = credential == null ? "" : new String(credential, StandardCharsets.UTF_8);
    if (Acls.MUSTER.equals(scheme)) {
      return text;
    }
    String password = text.substring(text.indexOf(':') + 1);
    return Acls.DIGEST.equals(scheme) && Tokens.isToken(password) ? password : null;
  }

  private void useToken(String secret) {
    Token found = authenticator.findToken(secret);
    if (found == null) {
      auditFailedSignIn(ErrorCode.INVALID_TOKEN, "The token is not valid.");
      throw new ZnodeException(KeeperCode.AUTH_FAILED);
    }
    token = found;
    access = authenticator.byToken(address, secret);
    aclIds =
        Stream.concat(idsWithoutToken(), Stream.of(new Acl.Principal(Acls.MUSTER, found.name())))
            .toList();
  }

  private void addDigest(byte @Nullable [] credential) {
    if (credential == null
        || credential.length > ZnodeLimits.CREDENTIAL_BYTES_MAX
        || aclIds.size() >= ZnodeLimits.CREDENTIALS_MAX) {
      throw new ZnodeException(KeeperCode.AUTH_FAILED);
    }
    Acl.Principal id = Acls.digest(credential);
    addAclId(id, authenticator.isSuperUser(id));
  }

  private void addAclId(Acl.Principal id, boolean bypassesAcls) {
    aclIds = Stream.concat(aclIds.stream(), Stream.of(id)).distinct().toList();
    if (bypassesAcls) {
      superUser = true;
    }
  }

  /** Returns the caller's identities without password hashes. */
  public List<Acl.Principal> whoAmI() {
    List<Acl.Principal> ids = new ArrayList<>();
    Identity identity = access.identity();
    if (!identity.name().isEmpty() && identity.kind() != Identity.Kind.SASL) {
      ids.add(new Acl.Principal(Acls.MUSTER, identity.name()));
    }
    idsWithoutToken().map(ZnodeCaller::withoutHash).forEach(ids::add);
    if (superUser) {
      ids.add(new Acl.Principal("super", ""));
    }
    return ids;
  }

  private static Acl.Principal withoutHash(Acl.Principal id) {
    return id.scheme().equals(Acls.DIGEST)
        ? new Acl.Principal(Acls.DIGEST, id.id().split(":", 2)[0])
        : id;
  }

  private Stream<Acl.Principal> idsWithoutToken() {
    return aclIds.stream().filter(id -> !id.scheme().equals(Acls.MUSTER));
  }

  public boolean isRevokedOrExpired() {
    return access.isRevoked()
        || authenticator.isExpired(token)
        || (certificate != null && certificate.getNotAfter().toInstant().isBefore(Instant.now()));
  }

  public List<Acl.Principal> aclIds() {
    return aclIds;
  }

  /** Returns whether the ACL grants any of the permissions. */
  public boolean isPermittedBy(Acl acl, int permissions) {
    return superUser || acl == Acl.OPEN || acl.permits(permissions, aclIds);
  }

  /** Returns the guard that checks a node's ACL when a write is applied. */
  public Guard aclGuard(Path path, int permission) {
    return superUser ? new Guard.Exists(path) : new Guard.Permitted(path, permission, aclIds);
  }

  boolean isAllowed(Verb verb, Path path) {
    EffectivePermissions granted = access.permissions();
    return granted == EffectivePermissions.ALL
        || granted.allows(verb, address(path))
        || (verb == Verb.READ && isPublic(path));
  }

  /** Returns whether the caller may read the node or one of its descendants. */
  public boolean canSee(Path path) {
    EffectivePermissions granted = access.permissions();
    return granted == EffectivePermissions.ALL
        || granted.allowsAtOrBelow(Verb.READ, address(path))
        || isPublic(path);
  }

  /**
   * Requires a role that allows the action. Otherwise audits the denial and fails with {@code
   * NO_AUTH}.
   */
  public void require(Action action, Path path) {
    boolean inServices = path.depth() > 1 && path.isAtOrUnder(InstanceKey.SERVICES);
    Verb verb = action == Action.READ ? Verb.READ : inServices ? Verb.REGISTER : Verb.WRITE;
    if (!isAllowed(verb, path)) {
      throw deny(action, path, access.denial(new Permission(verb, address(path))));
    }
  }

  /** Audits a denial, unless it is of an anonymous read, and returns the error for the client. */
  public ZnodeException deny(Action action, Path path, MusterException reason) {
    if (action != Action.READ || !access.identity().name().isEmpty()) {
      access.audit(action, TreeAddresses.outsideNamespaces(path.segments()), reason);
    }
    return new ZnodeException(KeeperCode.NO_AUTH);
  }

  /** Like {@link #deny}, for a request that the roles allow but the znode does not. */
  public ZnodeException denyByNode(Action action, Path path) {
    return deny(
        action,
        path,
        new MusterException(
            ErrorCode.NOT_ALLOWED, "An ACL denies this, or ZooKeeper clients cannot write here."));
  }

  /**
   * Returns the address that grants are matched against. A client's {@code /history} is its own
   * data, not the configuration history.
   */
  private static Address address(Path path) {
    Path client = ZnodePaths.toClient(path);
    return client.isAtOrUnder(ZnodePaths.HISTORY)
        ? TreeAddresses.outsideNamespaces(client.segments())
        : TreeAddresses.of(client.segments());
  }

  /**
   * Returns whether every client may read the path. That holds for {@code /zookeeper}, except for
   * the quotas, which disclose other paths.
   */
  private static boolean isPublic(Path path) {
    return path.isAtOrUnder(ZnodePaths.SYSTEM)
        && (path.equals(ZnodePaths.QUOTA) || !path.isAtOrUnder(ZnodePaths.QUOTA));
  }
}
