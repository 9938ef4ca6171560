package dev.muster.access;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;

/** Every limit of tokens, users and roles. */
public final class AccessLimits {
  public static final int TOKENS_MAX = 10_000;
  public static final int USERS_MAX = 10_000;
  public static final int ROLES_MAX = 1_000;

  /** Of a token, or of a user. */
  public static final int ROLES_OF_ONE_MAX = 16;

  public static final int GRANTS_OF_ROLE_MAX = 100;

  public static final int HOLDERS_OF_ROLE_MAX = 100;

  /** Of one; all of a role's share {@link Limits#NODE_ATTRIBUTES_BYTES_MAX}. */
  public static final int HOLDER_BYTES_MAX = 512;

  /** Of a grant's address. */
  public static final int ADDRESS_BYTES_MAX = 1_100;

  public static final int DESCRIPTION_BYTES_MAX = 1_024;
  public static final long TOKEN_SECONDS_MIN = 60;
  public static final long TOKEN_SECONDS_MAX = 10L * 366 * 24 * 60 * 60;

  /** A token that has expired is told of for so long, and goes with the next new one after that. */
  public static final long EXPIRED_KEPT_MILLIS = 30L * 24 * 60 * 60 * 1_000;

  /** When a token was last used is known to within this. */
  public static final long LAST_USED_MILLIS = 60L * 60 * 1_000;

  /** What could not be noted of a token's use is tried again after this. */
  public static final long LAST_USED_RETRY_MILLIS = 60_000;

  /** That any {@link Rate} can be set to. */
  public static final long REQUESTS_PER_SECOND_MAX = 10_000_000;

  /** Who has been quiet may ask for as much at once as for this long. */
  public static final int BURST_SECONDS = 10;

  /** Identities and namespaces that a node counts the requests of. */
  public static final int RATED_MAX = 50_000;

  /** That somebody asks for too much is logged this often. */
  public static final long TOLD_MILLIS = 60_000;

  // ---- passwords, as NIST SP 800-63B wants them: long, and of whatever one likes

  public static final int PASSWORD_CHARACTERS_MIN = 12;
  public static final int PASSWORD_CHARACTERS_MAX = 128;

  /** Passwords that a node hashes at once: each takes a processor and 19 MiB. */
  public static final int HASHES_AT_ONCE_MAX = 2;

  /** Passwords that wait for it. */
  public static final int HASHES_WAITING_MAX = 64;

  // ---- signing in

  /** The one that was used least goes for a new one. */
  public static final int SIGN_INS_OF_USER_MAX = 10;

  /** A sign-in ends when it was not used for so long. */
  public static final long SIGN_IN_IDLE_MILLIS = 12L * 60 * 60 * 1_000;

  /** A sign-in ends after this, however much it is used. */
  public static final long SIGN_IN_MILLIS_MAX = 7L * 24 * 60 * 60 * 1_000;

  /** Browsers that a user is known to sign in with; the oldest one is forgotten for a new one. */
  public static final int BROWSERS_OF_USER_MAX = 5;

  /** How long a browser remembers that it is known. */
  public static final long BROWSER_SECONDS = 365L * 24 * 60 * 60;

  /** Wrong passwords for a user before the next try has to wait. */
  public static final int FAILURES_FREE_OF_USER = 5;

  /** Those from one address, which many may share. */
  public static final int FAILURES_FREE_OF_ADDRESS = 50;

  /** What the first wait takes; each failure doubles it. */
  public static final long FAILURE_WAIT_MILLIS = 1_000;

  public static final long FAILURE_WAIT_MILLIS_MAX = 5L * 60 * 1_000;

  /** Failures are forgotten when none was added for so long. */
  public static final long FAILURES_KEPT_MILLIS = 60L * 60 * 1_000;

  /** Users, addresses and browsers whose failures a node counts; the oldest are forgotten. */
  public static final int FAILING_MAX = 20_000;

  private AccessLimits() {}

  static void checkDescription(String description) {
    Limits.atMost(
        "access.description", Bytes.utf8(description).length(), DESCRIPTION_BYTES_MAX, "bytes");
  }
}
