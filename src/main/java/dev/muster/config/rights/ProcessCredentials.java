package dev.muster.config.rights;

import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.role.Role;
import dev.muster.access.role.RoleBindings;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.User;
import dev.muster.access.user.Users;
import dev.muster.config.application.process.Credential;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between a caller's identity and the credential in its process's record. */
public final class ProcessCredentials {
  private static final int DIGEST_CHARS = 8;
  private static final RoleBindings BINDINGS = new RoleBindings();

  private ProcessCredentials() {}

  public static Credential of(State state, Identity caller, boolean decrypts, String refused) {
    Node token =
        caller.kind() == Identity.Kind.TOKEN ? Tokens.nodes(state).get(caller.name()) : null;
    String detail = token == null ? String.join(",", caller.roles()) : digest(token);
    var validity =
        caller.certificate() == null || caller.certificate().isShort()
            ? null
            : caller.certificate();
    return new Credential(caller.kind().name(), caller.name(), detail, decrypts, refused, validity);
  }

  private static String digest(Node token) {
    return Tokens.digest(token).substring(0, DIGEST_CHARS);
  }

  /** Returns the token, which may have expired, or null if it is revoked or another credential. */
  public static @Nullable Token token(State state, Credential credential) {
    boolean isToken = credential.kind().equals(Identity.Kind.TOKEN.name());
    Node node = isToken ? Tokens.nodes(state).get(credential.name()) : null;
    return node != null && digest(node).equals(credential.detail())
        ? Token.of(credential.name(), node)
        : null;
  }

  /** Returns the identity that a request would have at a time, or null if it would get a 401. */
  public static @Nullable Identity identity(State state, Credential credential, long millis) {
    var kind = Identity.Kind.valueOf(credential.kind());
    String name = credential.name();
    return switch (kind) {
      case TOKEN -> {
        Token token = token(state, credential);
        yield token == null || token.isExpired(millis) ? null : token.identity();
      }
      case USER -> {
        Node node = Users.nodes(state).get(name);
        yield node == null || User.of(name, node).disabled()
            ? null
            : User.of(name, node).identity();
      }
      case SERVICE_ACCOUNT -> {
        var names = Stream.of(name, name.replaceFirst("/.*", "/*")).map(Principal::parse).toList();
        List<String> roles = BINDINGS.roles(state, names);
        yield roles.isEmpty() ? null : new Identity(kind, name, roles);
      }
      // The other names of a certificate, and a person's groups, are known only during a request.
      default -> {
        var roles = Stream.of(credential.detail().split(",")).filter(Role::isValidName).toList();
        yield credential.isCertificateExpired(millis) ? null : new Identity(kind, name, roles);
      }
    };
  }

  /** Returns a sentence such as "The token 'cart' has expired." */
  public static String describe(Credential credential, String fault) {
    String kind = Identity.Kind.valueOf(credential.kind()).text();
    return "The %s '%s' %s.".formatted(kind, credential.name(), fault);
  }
}
