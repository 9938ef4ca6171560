package dev.muster.service.access;

import static dev.muster.service.access.AccessService.ACCESS;

import dev.muster.access.user.User;
import dev.muster.access.user.Users;
import dev.muster.audit.AuditedOperation;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Manages the users who sign in with a password. */
@Singleton
public class UserService {
  static final String AUDIT_SUBJECT_PREFIX = "access/users/";

  private final Users users;
  private final BlockingQueries queries;

  UserService(Users users, BlockingQueries queries) {
    this.users = users;
    this.queries = queries;
  }

  public record UserInfo(
      String name,
      List<String> roles,
      boolean disabled,
      String created,
      String createdBy,
      @Nullable String lastSignIn,
      long revision) {}

  public record UserPage(List<UserInfo> users, @Nullable String next) {}

  public record WrittenUser(String name, @Nullable String password, long revision) {}

  public Uni<Versioned<UserPage>> list(Call call, Cursor cursor, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, ACCESS)
        .run(() -> queries.read(call, options, state -> page(state, cursor)));
  }

  public Uni<Versioned<UserInfo>> get(Call call, String name, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, ACCESS)
        .run(() -> queries.read(call, options, state -> info(Users.get(state, name))))
        .map(user -> user.withVersion(user.get().revision()));
  }

  public Uni<Versioned<WrittenUser>> put(Call call, Users.Spec spec, Precondition precondition) {
    return call.perform(Action.USER_PUT, ACCESS)
        .runBlocking(() -> {
          Users.Written written =
              users.put(spec, precondition, newPassword -> auditEvent(call, spec, newPassword));
          call.markSecretRevealed();
          var user = new WrittenUser(spec.name(), written.password(), written.revision());
          return Versioned.at(user.revision(), user)
              .withVersion(user.revision())
              .createdIf(written.created());
        });
  }

  public Uni<Versioned<Deleted>> delete(Call call, String name, Precondition precondition) {
    return call.perform(Action.USER_DELETE, ACCESS)
        .submit(
            () ->
                users.delete(
                    name,
                    precondition,
                    call.recordAuditDetails(
                        Action.USER_DELETE, AUDIT_SUBJECT_PREFIX + name, Map.of())),
            revision -> Deleted.at(revision, name));
  }

  private static AuditedOperation auditEvent(Call call, Users.Spec spec, boolean newPassword) {
    return call.recordAuditDetails(
        Action.USER_PUT,
        AUDIT_SUBJECT_PREFIX + spec.name(),
        Map.of(
            "roles", String.join(",", spec.roles()),
            "disabled", Objects.toString(spec.disabled(), "same"),
            "password", newPassword ? "new" : "same"));
  }

  private static UserPage page(State state, Cursor cursor) {
    return cursor.page(
        Users.nodes(state), (name, node) -> info(User.of(name, node)), UserPage::new);
  }

  private static UserInfo info(User user) {
    return new UserInfo(
        user.name(),
        user.roles(),
        user.disabled(),
        Instant.ofEpochMilli(user.createdMillis()).toString(),
        user.createdBy(),
        TokenService.timestamp(user.lastSignInMillis()),
        user.revision());
  }
}
