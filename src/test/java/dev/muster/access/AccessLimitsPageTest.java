package dev.muster.access;

import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class AccessLimitsPageTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long DAY_SECONDS = 86_400;

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Access control", rows());
  }

  private static List<String> rows() {
    return List.of(
        row("Tokens, users", number(AccessLimits.USERS_MAX) + " each"),
        row("Custom roles", number(AccessLimits.ROLES_MAX)),
        row("Roles per token or user", number(AccessLimits.ROLES_PER_IDENTITY_MAX)),
        row("Grants per role", number(AccessLimits.GRANTS_PER_ROLE_MAX)),
        row(
            "Token lifetime, if set",
            "%d s to %,d days",
            AccessLimits.TOKEN_SECONDS_MIN,
            AccessLimits.TOKEN_SECONDS_MAX / DAY_SECONDS),
        row(
            "Password",
            "%d to %d characters",
            AccessLimits.PASSWORD_CHARACTERS_MIN,
            AccessLimits.PASSWORD_CHARACTERS_MAX),
        row(
            "Sessions per user",
            "%d; %d h idle, %d days in total",
            AccessLimits.SESSIONS_PER_USER_MAX,
            AccessLimits.SIGN_IN_IDLE_MILLIS / HOUR_MILLIS,
            AccessLimits.SIGN_IN_MILLIS_MAX / HOUR_MILLIS / 24),
        row(
            "Failed sign-ins before throttling",
            "%d for a user, %d from an address",
            AccessLimits.UNTHROTTLED_FAILURES_PER_USER,
            AccessLimits.UNTHROTTLED_FAILURES_PER_ADDRESS),
        row(
            "Throttling delay",
            "%d to %d s",
            AccessLimits.FAILURE_WAIT_MILLIS / 1_000,
            AccessLimits.FAILURE_WAIT_MILLIS_MAX / 1_000),
        row(
            "Password checks per node",
            "%d at once, %d waiting",
            AccessLimits.CONCURRENT_HASHES_MAX,
            AccessLimits.QUEUED_HASHES_MAX));
  }
}
