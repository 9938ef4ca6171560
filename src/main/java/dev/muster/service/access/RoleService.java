package dev.muster.service.access;

import static dev.muster.service.access.AccessService.ACCESS;

import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.ResourceAddresses;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Manages roles. */
@Singleton
public class RoleService {
  private static final String AUDIT_SUBJECT_PREFIX = "access/roles/";

  /**
   * The maximum length of an audit detail. Any single grant fits, and two details fit into a node's
   * attributes.
   */
  private static final int DETAIL_CHARS_MAX = 1_200;

  private final Roles roles;
  private final BlockingQueries queries;

  RoleService(Roles roles, BlockingQueries queries) {
    this.roles = roles;
    this.queries = queries;
  }

  public record RoleInfo(
      String name,
      String description,
      List<GrantInfo> grants,
      List<String> holders,
      boolean builtIn,
      long revision,
      List<String> warnings) {}

  public record RoleList(List<RoleInfo> roles) {}

  public Uni<Versioned<RoleList>> list(Call call, ReadOptions options) {
    Function<State, RoleList> all =
        state -> new RoleList(Roles.all(state).stream().map(role -> info(role, state)).toList());
    return call.perform(Action.ADMIN_READ, ACCESS).run(() -> queries.read(call, options, all));
  }

  public Uni<Versioned<RoleInfo>> get(Call call, String name, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, ACCESS)
        .run(() -> queries.read(call, options, state -> info(Roles.get(state, name), state)))
        .map(role -> role.withVersion(role.get().revision()));
  }

  public Uni<Versioned<RoleInfo>> put(Call call, Role role, Precondition precondition) {
    Map<String, String> details =
        Map.of(
            "grants",
            abbreviate(role.grants().stream().map(Grant::toLine).toList()),
            "holders",
            abbreviate(principals(role)));
    return call.perform(Action.ROLE_PUT, ACCESS)
        .submit(
            () ->
                roles.put(
                    role,
                    precondition,
                    call.recordAuditDetails(
                        Action.ROLE_PUT, AUDIT_SUBJECT_PREFIX + role.name(), details)),
            written ->
                Versioned.at(written.revision(), info(role, written.revision()))
                    .withVersion(written.revision())
                    .createdIf(written.created()));
  }

  public Uni<Versioned<Deleted>> delete(Call call, String name, Precondition precondition) {
    return call.perform(Action.ROLE_DELETE, ACCESS)
        .submit(
            () ->
                roles.delete(
                    name,
                    precondition,
                    call.recordAuditDetails(
                        Action.ROLE_DELETE, AUDIT_SUBJECT_PREFIX + name, Map.of())),
            revision -> Deleted.at(revision, name));
  }

  private static RoleInfo info(Role role, State state) {
    return info(role, Roles.revision(state, role));
  }

  private static RoleInfo info(Role role, long revision) {
    return new RoleInfo(
        role.name(),
        role.description(),
        role.grants().stream().map(GrantInfo::of).toList(),
        principals(role),
        Role.BUILT_IN.contains(role),
        revision,
        warnings(role));
  }

  private static List<String> warnings(Role role) {
    List<String> warnings = new ArrayList<>();
    for (Grant grant : role.grants()) {
      String reason = ResourceAddresses.mismatchReason(grant.on());
      if (reason != null) {
        warnings.add("The grant on '%s' can never match. %s".formatted(grant.on(), reason));
      }
    }
    return warnings;
  }

  private static List<String> principals(Role role) {
    return role.principals().stream().map(Principal::toString).toList();
  }

  private static String abbreviate(List<String> entries) {
    StringBuilder text = new StringBuilder();
    for (String entry : entries) {
      if (text.length() + entry.length() > DETAIL_CHARS_MAX) {
        return text + "...";
      }
      text.append(text.isEmpty() ? "" : "; ").append(entry);
    }
    return text.toString();
  }
}
