package dev.muster.protocol.zookeeper;

import dev.muster.access.Identity;
import dev.muster.access.Tokens;
import dev.muster.core.Acl;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/**
 * What one client is known as. Immutable.
 *
 * @param isSuper whether access control lists do not hold for it
 */
record Credentials(List<Acl.Who> knownAs, boolean isSuper) {
  Credentials {
    knownAs = List.copyOf(knownAs);
  }

  /** Of a client that has only connected. */
  static Credentials at(String address, @Nullable X509Certificate certificate) {
    List<Acl.Who> known = new ArrayList<>();
    known.add(new Acl.Who(Acls.IP, address));
    if (certificate != null) {
      known.add(new Acl.Who(Acls.X509, certificate.getSubjectX500Principal().getName()));
    }
    return new Credentials(known, false);
  }

  /** Whether it may do one of the things with a node that has this list. */
  boolean may(int permissions, Acl acl) {
    return isSuper || acl == Acl.OPEN || acl.permits(permissions, knownAs);
  }

  /**
   * With what the client has shown.
   *
   * @throws RequestException if that is nothing that could be known here
   */
  Credentials and(AuthPacket packet, ZooKeeperSettings settings) {
    String scheme = packet.getScheme();
    if (!Acls.DIGEST.equals(scheme)
        && knownAs.stream().anyMatch(who -> who.scheme().equals(scheme))) {
      return this; // which is known without being told
    }
    byte[] shown = packet.getAuth();
    if (!Acls.DIGEST.equals(packet.getScheme())
        || shown == null
        || shown.length > ZooKeeperLimits.CREDENTIAL_BYTES_MAX
        || knownAs.size() >= ZooKeeperLimits.CREDENTIALS_MAX) {
      throw new RequestException(KeeperCode.AUTH_FAILED);
    }
    Acl.Who who = Acls.digest(shown);
    List<Acl.Who> more = new ArrayList<>(knownAs);
    if (!more.contains(who)) {
      more.add(who);
    }
    return new Credentials(
        more, isSuper || settings.superUser().filter(who.id()::equals).isPresent());
  }

  /**
   * The token of Muster's that a client shows; absent if it shows something else. Programs that
   * know only names and passwords have it as a password.
   */
  static @Nullable String token(AuthPacket packet) {
    byte[] shown = packet.getAuth();
    String text = shown == null ? "" : new String(shown, StandardCharsets.UTF_8);
    if (Acls.MUSTER.equals(packet.getScheme())) {
      return text;
    }
    String password = text.substring(text.indexOf(':') + 1);
    return Acls.DIGEST.equals(packet.getScheme()) && Tokens.isToken(password) ? password : null;
  }

  /** With the name of the token that the client has shown; the last one counts. */
  Credentials and(Identity who) {
    List<Acl.Who> known = new ArrayList<>(knownAs);
    known.removeIf(each -> each.scheme().equals(Acls.MUSTER));
    known.add(new Acl.Who(Acls.MUSTER, who.name()));
    return new Credentials(known, isSuper);
  }

  /** The names, without what is kept of passwords; and who the client is to the access layer. */
  Record whoAmI(Visitor visitor) {
    List<ClientInfo> infos = new ArrayList<>();
    Identity identity = visitor.identity();
    if (identity != null && !identity.name().isEmpty()) {
      infos.add(new ClientInfo(Acls.MUSTER, identity.name()));
    }
    for (Acl.Who who : knownAs) {
      if (who.scheme().equals(Acls.MUSTER)) {
        continue; // the same
      }
      boolean hasPassword = who.scheme().equals(Acls.DIGEST);
      infos.add(new ClientInfo(who.scheme(), hasPassword ? who.id().split(":", 2)[0] : who.id()));
    }
    return new WhoAmIResponse(infos);
  }
}
